package io.tidemark.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mapping.AclMapper;
import io.tidemark.wire.v1.DescribeAclsResponse;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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

    /** Permission, principal, operation, and a topic, # and a group, % and a transactional id, or @ for the cluster. */
    private static Acl acl(String text) {
        String[] words = text.strip().split(" ", -1);
        return new Acl(Acl.Permission.valueOf(words[0]), words[1], access(words[2], words[3]));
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
        AclPolicy policy = new AclPolicy(
                true,
                List.of(),
                Stream.of(acls.split(";")).map(AclPolicyTest::acl).toList());

        assertThat(policy.objection(new Principal("app"), access(operation, resource))
                        .isEmpty())
                .isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({"admin, true", "Admin, false", "broker-0, true", "broker-01, false", "broker-1x, false"})
    void shouldExemptBrokersAndSuperUsersAlone(String name, boolean exempt) {
        AclPolicy policy = new AclPolicy(true, List.of(new Principal("admin")), List.of());

        assertThat(policy.isExempt(new Principal(name))).isEqualTo(exempt);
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
