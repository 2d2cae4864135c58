package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.AclStore;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.mirror.AclCopy;
import io.tidemark.model.mirror.MirrorChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LinkAuditTest {
    private final List<String> lines = new ArrayList<>();
    private final LinkAudit audit = new LinkAudit((event, details) -> lines.add(String.join(
            " ",
            event.source().principal(),
            event.action(),
            event.resource(),
            event.outcome().name())));

    private static Acl read(String topic) {
        return new Acl(Acl.Permission.ALLOW, "app", Access.toTopic(Access.Operation.READ, topic));
    }

    @Test
    void shouldRecordEachAclThatMadeADifferenceOrMayHave() {
        AclCopy asked = new AclCopy("old", List.of(read("a"), read("had")), List.of(read("b")), List.of(read("kept")));
        audit.onAcls(asked, new AclStore.Outcome.Done(new AclChange(List.of(read("a")), List.of(read("b")))));
        assertThat(lines).containsExactly("link:old CreateAcl topic:a DONE", "link:old DeleteAcl topic:b DONE");

        lines.clear();
        audit.onAcls(asked, new AclStore.Outcome.Refused(ErrorCode.REQUEST_TIMED_OUT, ""));
        assertThat(lines).hasSize(3).allMatch(line -> line.endsWith("UNKNOWN"));
    }

    @Test
    void shouldRecordTopicsAsAClientsChanges() {
        MirrorChange.AddTopic topic = new MirrorChange.AddTopic("old", "a", new UUID(1, 1), 2, new TreeMap<>());
        audit.onCreated(topic, ErrorCode.NONE);
        audit.onGrown(topic, ErrorCode.POLICY_VIOLATION);
        audit.onConfigured("old", "a", Map.of("retention.ms", "5"), List.of(), ErrorCode.NONE);

        assertThat(lines)
                .containsExactly(
                        "link:old CreateTopic topic:a DONE",
                        "link:old AddPartitions topic:a FAILED",
                        "link:old ReconfigureTopic topic:a DONE");
    }
}
