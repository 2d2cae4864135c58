package io.tidemark.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mapping.AclMapper;
import io.tidemark.wire.v1.AclEntry;
import io.tidemark.wire.v1.DescribeAclsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AclPolicyTest {
    private static Access access(String operation, String resource) {
        Access.Operation parsed = Access.Operation.valueOf(operation);
        if (resource.startsWith("#")) {
            return Access.toGroup(parsed, resource.substring(1));
        }
        if (resource.startsWith("%")) {
            return Access.toTransactionalId(parsed, resource.substring(1));
        }
        return resource.equals("@") ? Access.toCluster(parsed) : Access.toTopic(parsed, resource);
    }

    /** Permission, principal, operation, and a topic, # and a group, % and a transactional id, or @ for the cluster. KAFKA is a strict ALLOW, KAFKA-DENY a strict DENY. */
    private static Acl acl(String text) {
        String[] words = text.strip().split(" ", -1);
        Access access = access(words[2], words[3]);
        return words[0].startsWith("KAFKA")
                ? new Acl(
                        words[0].endsWith("DENY") ? Acl.Permission.DENY : Acl.Permission.ALLOW, words[1], access, true)
                : new Acl(Acl.Permission.valueOf(words[0]), words[1], access);
    }

    private static List<Acl> acls(String text) {
        return text.isEmpty()
                ? List.of()
                : Stream.of(text.split(";")).map(AclPolicyTest::acl).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKA app READ a,             READ DESCRIBE",
        "KAFKA app WRITE a,            WRITE DESCRIBE",
        "KAFKA app CREATE a,           CREATE",
        "KAFKA app DELETE a,           DELETE DESCRIBE",
        "KAFKA app ALTER a,            ALTER DESCRIBE",
        "KAFKA app DESCRIBE a,         DESCRIBE",
        "KAFKA app DESCRIBE_CONFIGS a, DESCRIBE_CONFIGS",
        "KAFKA app ALTER_CONFIGS a,    DESCRIBE_CONFIGS ALTER_CONFIGS",
        "KAFKA app ALL a,              READ WRITE CREATE DELETE ALTER DESCRIBE ALL DESCRIBE_CONFIGS ALTER_CONFIGS",
        "KAFKA app ALL @,              CREATE",
        "ALLOW app ALL @,              DESCRIBE DESCRIBE_CONFIGS",
        "KAFKA app CREATE @; DENY app ALL a, CREATE",
        "KAFKA app ALL a; DENY app DESCRIBE_CONFIGS a; KAFKA-DENY * ALTER a, READ WRITE CREATE DELETE DESCRIBE ALTER_CONFIGS",
        "ALLOW app CREATE a,           CREATE DESCRIBE DESCRIBE_CONFIGS",
        "ALLOW app ALTER a,            ALTER DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS",
        "ALLOW app DESCRIBE @,         DESCRIBE DESCRIBE_CONFIGS",
        "KAFKA app ALL a; DENY * ALTER a; DENY * DESCRIBE a, READ WRITE CREATE DELETE"
    })
    void shouldImplyWhatKafkaDoesOnlyByAStrictEntry(String acls, String expected) {
        AclPolicy policy = new AclPolicy(true, List.of(), acls(acls));

        assertThat(Access.ResourceType.TOPIC.operations().stream()
                        .filter(each -> policy.objection(new Principal("app"), Access.toTopic(each, "a"))
                                .isEmpty())
                        .map(Enum::name)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "ALLOW app READ #g, true",
        "KAFKA app READ #g; KAFKA app READ a; KAFKA app WRITE %a, false",
        "KAFKA * ALL a, true",
        "KAFKA app WRITE a*; DENY app WRITE a, true",
        "KAFKA app WRITE ab*; DENY app WRITE a*, false"
    })
    void shouldGiveAProducerIdByAStrictEntryOnlyForWriting(String acls, boolean allowed) {
        assertThat(new AclPolicy(true, List.of(), acls(acls)).allowsProducerId(new Principal("app")))
                .isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({
        // before, created, deleted, after
        "ALLOW app ALTER a, KAFKA app ALTER a, '',                ALLOW app ALTER a",
        "KAFKA app ALTER a, ALLOW app ALTER a, '',                ALLOW app ALTER a",
        "ALLOW app ALTER a, KAFKA app ALTER a, ALLOW app ALTER a, KAFKA app ALTER a",
        "KAFKA app ALTER a, '',                ALLOW app ALTER a, ''",
        "ALLOW app ALTER a, '',                KAFKA app ALTER a, ALLOW app ALTER a"
    })
    void shouldKeepOneOfTwoTwins(String before, String created, String deleted, String after) {
        AclChange change = AclMapper.change(AclMapper.toWire(new AclChange(acls(created), acls(deleted)), false));

        assertThat(change.applyTo(acls(before))).isEqualTo(acls(after));
        assertThat(change.effectOn(acls(before)).applyTo(acls(before))).isEqualTo(acls(after));
        assertThat(change.effectOn(acls(after))).isEqualTo(new AclChange(List.of(), List.of()));
    }

    @Test
    void shouldKeepStrictEntriesWhereOlderVersionsWouldFailOnThemOrWidenThem() {
        List<Acl> acls = acls("KAFKA app ALTER a; KAFKA app ALTER_CONFIGS a");

        DescribeAclsResponse described = AclMapper.toWire(new AclPolicy(true, List.of(), acls));

        assertThat(described.getAclsList()).isEqualTo(AclMapper.toWire(acls.subList(0, 1)));
        assertThat(AclMapper.policy(described).acls()).isEqualTo(acls);
        assertThat(AclMapper.toWire(new AclChange(acls, List.of()), false).getCreateList())
                .isEmpty();
    }

    @Test
    void shouldHideAnEntryWithAHostFromOlderClientsAndMakeOlderBrokersRefuseIt() {
        List<Acl> acls = List.of(
                new Acl(Acl.Permission.ALLOW, "app", access("READ", "a"), false, "10.0.0.0/8"),
                new Acl(Acl.Permission.DENY, "temps", access("READ", "a*"), true, "*", true, "Group"));
        List<Principal> superUsers = List.of(new Principal("admin"), new Principal("CN=a,O=b"));
        AclChange change = new AclChange(acls, List.of());

        DescribeAclsResponse described = AclMapper.toWire(new AclPolicy(true, superUsers, acls, true));

        assertThat(described.getAclsList()).isEmpty();
        assertThat(described.getSuperUsersList()).containsExactly("admin");
        assertThat(AclMapper.policy(described))
                .returns(acls, AclPolicy::acls)
                .returns(superUsers, AclPolicy::superUsers)
                .returns(true, AclPolicy::allowsEveryoneIfNoAclFound);
        assertThat(AclMapper.toWire(change, false).getDeleteList()).containsExactly(AclEntry.getDefaultInstance());
        assertThat(AclMapper.change(AclMapper.toWire(change, false))).isEqualTo(change);
    }

    @ParameterizedTest
    @CsvSource({
        "ALLOW app READ a, READ, a, true",
        "ALLOW app READ a, READ, ab, false",
        "ALLOW app READ a, READ, *, false",
        "ALLOW app READ a, WRITE, a, false",
        "ALLOW app READ a, DESCRIBE, a, true",
        "ALLOW app READ a, DESCRIBE, b, false",
        "ALLOW other READ a, READ, a, false",
        "ALLOW * READ a, READ, a, true",
        "ALLOW app ALL ab*, DELETE, abc, true",
        "ALLOW app ALL ab*, DELETE, a, false",
        "ALLOW app ALL *, DESCRIBE, @, false",
        "ALLOW app ALL @, READ, '', false",
        "ALLOW app ALTER @, DESCRIBE, a, true",
        "ALLOW app ALTER @, ALL, @, false",
        "ALLOW app ALL @; DENY app ALTER @, ALL, @, false",
        "ALLOW app ALL a; DENY * WRITE *, WRITE, a, false",
        "ALLOW app ALL a; DENY * WRITE *, DESCRIBE, a, true",
        "ALLOW app ALL *; DENY app ALL a, DESCRIBE, a, false",
        "DENY app WRITE a, DESCRIBE, a, false",
        "ALLOW app READ #a, DESCRIBE, #a, true",
        "ALLOW app READ #a, DELETE, #a, false",
        "ALLOW app READ #ä/*, READ, #ä/b, true",
        "ALLOW app READ #a*b, READ, #axb, false",
        "ALLOW app ALL #*, DESCRIBE, a, false",
        "ALLOW app ALL *; ALLOW app ALL @, DESCRIBE, #a, false",
        "ALLOW app ALL #*; DENY app READ #a, READ, #a, false",
        "ALLOW app WRITE %a*, DESCRIBE, %ab, true",
        "ALLOW app DESCRIBE %a, WRITE, %a, false",
        "ALLOW app ALL %*, WRITE, a, false",
        "ALLOW app ALL *; ALLOW app ALL @; ALLOW app ALL #*, DESCRIBE, %a, false"
    })
    void shouldAllowWhatOneAllowsAndNoneDenies(String acls, String operation, String resource, boolean allowed) {
        AclPolicy policy = new AclPolicy(true, List.of(), acls(acls));

        assertThat(policy.objection(new Principal("app"), access(operation, resource))
                        .isEmpty())
                .isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/released-acl-decisions.txt", delimiter = '|')
    void shouldDecideAsTheSecondReleaseByTheAclsThatItStored(String acls, boolean anything, String expected) {
        AclPolicy policy = new AclPolicy(true, List.of(), acls(acls));
        Principal app = new Principal("app");
        List<String> decided = new ArrayList<>();

        for (String resource : List.of("@", "a", "ab", "b", "#a", "#ab", "%a", "%b")) {
            String letters = Stream.of("rREAD", "wWRITE", "cCREATE", "dDELETE", "aALTER", "sDESCRIBE", "*ALL")
                    .filter(each -> {
                        Access access = access(each.substring(1), resource);
                        return access.type().operations().contains(access.operation())
                                && !access.isStrictOnly()
                                && policy.objection(app, "10.0.0.1", access).isEmpty();
                    })
                    .map(each -> each.substring(0, 1))
                    .collect(Collectors.joining());
            decided.add(letters.isEmpty() ? "-" : letters);
        }

        assertThat(String.join(" ", decided)).isEqualTo(expected);
        assertThat(policy.allowsAnything(app, "10.0.0.1")).isEqualTo(anything);
        assertThat(policy.allowsProducerId(app, "10.0.0.1")).isEqualTo(anything);
        assertThat(policy.objectionToChangingRights(app, "10.0.0.1").isEmpty())
                .isEqualTo(decided.get(0).endsWith("*"));
    }

    // Fails if: a decision scans. These would then compare billions of entries, and take minutes
    @ParameterizedTest
    @ValueSource(strings = {"names", "prefixes", "hosts", "ranges", "principals"})
    @Timeout(20)
    void shouldDecideAmongManyAclsWithoutScanningThem(String differing) {
        List<Acl> acls = new ArrayList<>(acls("DENY app WRITE t*"));
        for (int i = 0; i < 50_000; i++) {
            String address = "10.0." + i / 256 + "." + i % 256;
            acls.add(new Acl(
                    Acl.Permission.ALLOW,
                    differing.equals("principals") && i != 7 ? "app" + i : "app",
                    access(
                            "ALL",
                            Map.of("names", "t" + i, "prefixes", "t" + i + "*").getOrDefault(differing, "t7")),
                    true,
                    Map.of("hosts", address, "ranges", address + "/32").getOrDefault(differing, "*")));
        }
        AclPolicy policy = new AclPolicy(true, List.of(), acls, true);
        AclPolicy closed = new AclPolicy(true, List.of(), acls);
        Principal app = new Principal("app");

        assertThat(IntStream.range(0, 50_000)
                        .allMatch(i -> policy.objection(app, "10.0.0.7", access("READ", "t7"))
                                        .isEmpty()
                                && closed.allowsAnything(app, "10.0.0.7")
                                && !closed.allowsProducerId(app, "10.0.0.7")))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"admin, true", "Admin, false", "broker-0, true", "broker-01, false", "broker-1x, false"})
    void shouldExemptBrokersAndSuperUsersAlone(String name, boolean exempt) {
        AclPolicy policy = new AclPolicy(true, List.of(new Principal("admin")), List.of());

        assertThat(policy.isExempt(new Principal(name))).isEqualTo(exempt);
    }

    @ParameterizedTest
    @CsvSource({
        "ALLOW app READ a, false",
        "KAFKA app ALTER a, false",
        "KAFKA app ALTER_CONFIGS a, false",
        "KAFKA app IDEMPOTENT_WRITE @, false",
        "KAFKA-DENY app ALTER a, false",
        "KAFKA-DENY app READ #a, false",
        "ALLOW auth0|abc READ a, true",
        "DENY app ALTER_CONFIGS a, true",
        "DENY app IDEMPOTENT_WRITE @, true",
        "KAFKA app ALTER_CONFIGS #a, true",
        "KAFKA app CREATE @, true",
        "KAFKA app READ a*b, true",
        "KAFKA broker-1 ALL a, true",
        "KAFKA-DENY app WRITE #a, true"
    })
    void shouldKnowWhatTheSecondReleaseMustNotFind(String text, boolean needed) {
        Acl acl = acl(text);

        assertThat(acl.needsFormat3()).isEqualTo(needed);
        assertThat(new Acl(acl.permission(), acl.principal(), acl.access(), acl.strict(), "10.0.0.1").needsFormat3())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"CN=Ann\\, Jr.,O=Müller & Co,C=DE", "auth0|abc", "spiffe://a.example/ns/b", "a+b@c.example", "支付"
            })
    void shouldAcceptTheNamesOfAKafkaCluster(String name) {
        assertThat(new Principal(name).isSimple()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "*", "a\nb", "a\u0085", "a\u202eb", "a\ud800"})
    void shouldRefuseANameThatIsUnsafeInALog(String name) {
        assertThatThrownBy(() -> new Principal(name)).hasMessageContaining("a principal is");
    }

    @Test
    void shouldPrintAGroupsNameOnOneShortLine() {
        assertThat(access("READ", "#ä\n$1").resource()).isEqualTo("group ä\\u000a$1");
        assertThat(access("READ", "#" + "g".repeat(9999)).resource()).hasSizeLessThan(1100);
    }

    @Test
    void shouldListNewerKindsOfEntriesWhereOlderClientsDoNotLook() {
        Acl onId = acl("ALLOW app WRITE %i");
        Acl onGroup = acl("ALLOW app READ #g");
        Acl onTopic = acl("ALLOW app READ t");

        DescribeAclsResponse wire = AclMapper.toWire(new AclPolicy(true, List.of(), List.of(onId, onGroup, onTopic)));

        assertThat(wire.getAclsList()).isEqualTo(AclMapper.toWire(List.of(onTopic)));
        assertThat(wire.getGroupAclsList()).isEqualTo(AclMapper.toWire(List.of(onGroup)));
        assertThat(AclMapper.policy(wire).acls()).containsExactly(onTopic, onGroup, onId);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DENY broker-1 ALL *",
                "DENY a* ALL *",
                "DENY app READ @",
                "ALLOW broker-1 ALL *",
                "KAFKA-DENY broker-1 ALL *",
                "DENY app ALTER_CONFIGS %a",
                "DENY app READ a*b",
                "DENY app WRITE #a",
                "DENY app READ #",
                "DENY app READ %a",
                "DENY app WRITE %"
            })
    void shouldRefuseAnEntryThatCouldNeverApply(String text) {
        assertThatThrownBy(() -> acl(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
