package io.tidemark.cli.console.access;

import static io.tidemark.model.Acl.Permission.ALLOW;
import static io.tidemark.model.Acl.Permission.DENY;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import io.tidemark.model.ScramMechanism;
import io.tidemark.model.User;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AccessViewsTest {
    private static final List<Principal> ROOT = List.of(new Principal("root"));

    private static Acl read(Acl.Permission permission, String principal, String topic, String host) {
        return new Acl(permission, principal, Access.toTopic(Operation.READ, topic), true, host);
    }

    private static AclPolicy policy(Acl... acls) {
        return new AclPolicy(true, ROOT, List.of(acls));
    }

    private static Request get(String parameters) {
        return Request.of(Request.Method.GET, "", parameters);
    }

    private static String text(String template, Object view) {
        return Templates.render(template, new AccessPages.Frame(view, view == null, new FieldValue(""), false))
                .replaceAll("(<[^>]*>|\\s)+", " ");
    }

    private static String readers(AclPolicy policy) {
        return text("readers", ReaderView.of(get(""), new Readers(policy, "eu.orders")));
    }

    @Test
    void shouldFollowPrefixesDenialsAndSuperUsers() {
        assertThat(readers(policy(
                        read(ALLOW, "app", "eu.*", "*"),
                        read(ALLOW, "intern", "*", "*"),
                        new Acl(DENY, "intern", Access.toTopic(Operation.ALL, "eu.orders")),
                        read(DENY, "root", "*", "*"))))
                .contains("app Yes ALLOW app READ on topic eu.*", "intern No DENY intern ALL", "root Yes")
                .contains("Everyone else No");
    }

    @Test
    void shouldLeaveOutEntriesAboutSomethingElse() {
        Access prefix = Access.toTopic(Operation.READ, "eu.*");

        assertThat(readers(policy(
                        read(ALLOW, "unrelated", "eu", "*"),
                        new Acl(ALLOW, "unrelated", Access.toTopic(Operation.WRITE, "*")),
                        new Acl(ALLOW, "unrelated", Access.toGroup(Operation.READ, "*")),
                        new Acl(ALLOW, "unrelated", Access.toCluster(Operation.ALL)),
                        new Acl(ALLOW, "unrelated", prefix, true, "*", true, Acl.USER),
                        new Acl(ALLOW, "unrelated", prefix, true, "*", false, "Group"))))
                .doesNotContain("unrelated");
    }

    @Test
    void shouldApplyTheWildcardToNamedPrincipalsAndToAllOthers() {
        assertThat(readers(policy(read(ALLOW, "*", "*", "*"), read(DENY, "other-0", "*", "*"))))
                .contains("other-0 No", "Everyone else Yes");
        assertThat(readers(policy(read(DENY, "*", "*", "*"), read(ALLOW, "app", "*", "10.0.0.1"))))
                .contains("app No DENY *");
    }

    @Test
    void shouldJudgeARangeApartFromTheHostsInIt() {
        assertThat(readers(policy(
                        read(ALLOW, "app", "*", "10.0.0.0/8"),
                        read(DENY, "*", "*", "10.0.0.0/16"),
                        read(ALLOW, "app", "*", "10.0.0.7"),
                        read(ALLOW, "app", "*", "2001:db8::/32"),
                        read(DENY, "app", "*", "2001:db8:0:0:0:0:0:0"))))
                .contains("app From some hosts", "yes from 10.0.0.0/8", "no from 10.0.0.0/16", "no from 10.0.0.7")
                .contains("yes from 2001:db8::/32", "no from 2001:db8:0:0:0:0:0:0", "no from other hosts");
    }

    @Test
    void shouldNotCountHostsFromWhichNobodyCanRead() {
        assertThat(readers(policy(
                        read(ALLOW, "app", "*", "a-name"),
                        read(ALLOW, "app", "*", "::1"),
                        read(ALLOW, "app", "*", "10.0.0.0/31"),
                        read(DENY, "app", "*", "10.0.0.0"),
                        read(DENY, "app", "*", "10.0.0.1"))))
                .contains("app No");
    }

    @Test
    void shouldOpenATopicOnlyWhileNoEntryIsAboutIt() {
        Acl write = new Acl(ALLOW, "app", Access.toTopic(Operation.WRITE, "eu.*"));

        assertThat(readers(new AclPolicy(true, ROOT, List.of(), true))).contains("Everyone else Yes", "allow.everyone");
        assertThat(readers(new AclPolicy(true, ROOT, List.of(write), true))).contains("Everyone else No");
    }

    @Test
    void shouldSayThatEveryoneMayReadWhileAclsAreOff() {
        AclPolicy off = new AclPolicy(false, List.of(), List.of());

        assertThat(readers(off)).contains("every client that can connect may read", "If ACLs were enforced");
        assertThat(text("acls", AclView.of(get(""), off))).contains("not enforced", "There are no ACLs");
        assertThat(readers(policy())).doesNotContain("enforced");
    }

    @Test
    void shouldBoundTheLinesOfARow() {
        Acl[] acls = IntStream.range(0, ReaderView.MAX_LINES + 3)
                .mapToObj(number -> read(ALLOW, "app", "*", "10.0.0." + number))
                .toArray(Acl[]::new);

        assertThat(readers(policy(acls))).contains("and 3 more no from other hosts", "and 3 more root");
    }

    @Test
    void shouldListTheAclsOfAPrincipalWithThoseOfAll() {
        AclPolicy policy = policy(
                read(ALLOW, "<b>", "own", "*"), read(DENY, "*", "shared", "*"), read(ALLOW, "x", "foreign", "*"));

        assertThat(text("acls", AclView.of(get("principal=<b>"), policy)))
                .contains("&lt;b&gt; Allow READ strict topic own", "* Deny READ topic shared", "Super users root")
                .doesNotContain("foreign");
        assertThat(text("acls", AclView.of(get("q=FOREIGN"), policy)))
                .contains("topic foreign")
                .doesNotContain("shared");
    }

    @Test
    void shouldListUsers() {
        List<User> users = Stream.of("root", "app")
                .map(name -> new User(new Principal(name), Map.of(ScramMechanism.SCRAM_SHA_256, 4096)))
                .toList();

        assertThat(text("users", UserView.of(get(""), users, ROOT)))
                .containsSubsequence("app SCRAM", "(4096) Its ACLs", "root SCRAM", "super user");
        assertThat(text("users", UserView.of(get("q=x"), users, ROOT))).contains("No user matches");
    }

    @ParameterizedTest
    @ValueSource(strings = {"acls", "users", "readers"})
    void shouldNameTheMissingRightInsteadOfAnEmptyList(String template) {
        assertThat(text(template, null))
                .contains("needs DESCRIBE on the cluster")
                .doesNotContain("There are no");
    }
}
