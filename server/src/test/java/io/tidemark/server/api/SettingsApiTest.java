package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.coordination.broker.GroupSettingsStore;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.SettingsChange;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.audit.Auditor;
import io.tidemark.server.settings.GroupOverrides;
import io.tidemark.server.settings.LogLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SettingsApiTest {
    private static final SettingsChange CHANGE =
            new SettingsChange(new TreeMap<>(Map.of("consumer.session.timeout.ms", "50000")), new TreeSet<>());

    private final List<GroupSettingsStore.Request> stored = new ArrayList<>();
    private final GroupOverrides groups = new GroupOverrides(1, Map.of());
    private final SettingsApi api = new SettingsApi(1, this::store, groups, LogLevels.ofEmbeddedBroker());

    private void store(GroupSettingsStore.Request request, Consumer<GroupSettingsStore.Outcome> callback) {
        stored.add(request);
        callback.accept(new GroupSettingsStore.Outcome(
                ErrorCode.NONE, "", request.change().set()));
    }

    private static Caller eve(Access... rights) {
        List<Acl> acls = Stream.of(rights)
                .map(right -> new Acl(Acl.Permission.ALLOW, "eve", right, true))
                .toList();
        return Caller.of(new Principal("eve"), () -> new AclPolicy(true, List.of(), acls), why -> {});
    }

    @Test
    void shouldNeedTheRightsToTheSettingsOfThatGroup() throws Exception {
        Caller owner = eve(Access.toGroup(Operation.ALTER_CONFIGS, "g"));
        Caller member = eve(Access.toGroup(Operation.READ, "g"), Access.toCluster(Operation.ALL));

        api.alterGroup(owner, "g", CHANGE, false, outcome -> {});
        assertThat(api.describeGroup(owner, "g")).extracting(ConfigEntry::key).isEqualTo(GroupOverrides.KEYS);

        assertThatThrownBy(() -> api.alterGroup(owner, "h", CHANGE, false, outcome -> {}))
                .isInstanceOf(NotAuthorizedException.class);
        assertThatThrownBy(() -> api.alterGroup(member, "g", CHANGE, false, outcome -> {}))
                .isInstanceOf(NotAuthorizedException.class);
        assertThatThrownBy(() -> api.describeGroup(member, "g")).isInstanceOf(NotAuthorizedException.class);
        assertThat(stored).extracting(GroupSettingsStore.Request::group).containsExactly("g");
    }

    @Test
    void shouldStoreWhoNamesADeadLetterTopicOrEnablesCopiesAndShowItToNobody() throws Exception {
        for (Map<String, String> set : List.of(
                Map.of("errors.deadletterqueue.topic.name", "dlq.a"),
                Map.of("errors.deadletterqueue.copy.record.enable", "true"))) {
            List<GroupSettingsStore.Outcome> outcomes = new ArrayList<>();
            SettingsChange change = new SettingsChange(new TreeMap<>(set), new TreeSet<>());

            Caller caller = eve(Access.toGroup(Operation.ALTER_CONFIGS, "g")).from("10.0.0.1");
            api.alterGroup(caller, "g", change, false, outcomes::add);
            groups.adopt(Map.of("g", stored.remove(0).change().set()));

            assertThat(groups.queue("g").choices().principal()).isEqualTo("eve");
            assertThat(groups.queue("g").choices().host()).isEqualTo("10.0.0.1");
            assertThat(outcomes.get(0).overrides()).isEqualTo(set);
        }
    }

    @Test
    void shouldAuditChangesAndFailuresButNoDryRun() throws Exception {
        List<String> lines = new ArrayList<>();
        AuditSink sink = (event, details) -> lines.add(event.action() + " " + event.resource() + " " + event.outcome());
        Caller caller = Caller.ANONYMOUS.calling("any", Auditor.of(sink, "clients"));

        api.alterGroup(caller, "dry", CHANGE, true, outcome -> {});
        api.alterGroup(caller, "g", CHANGE, false, outcome -> {});
        assertThatThrownBy(() -> api.alterLoggers(caller, CHANGE, false)).hasMessageContaining("embedded");

        assertThat(lines).containsExactly("AlterGroupSettings group:g DONE", "AlterLogLevels broker:1 FAILED");
    }

    @Test
    void shouldListNoGroupThatIsHiddenFromTheCaller() throws Exception {
        groups.adopt(Map.of("own", CHANGE.set(), "read", CHANGE.set(), "secret", CHANGE.set()));
        Caller caller = eve(
                Access.toCluster(Operation.DESCRIBE_CONFIGS),
                Access.toGroup(Operation.DESCRIBE_CONFIGS, "own"),
                Access.toGroup(Operation.READ, "read"));

        assertThat(api.listGroups(caller)).containsExactly("own", "read");
    }
}
