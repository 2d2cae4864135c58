package io.tidemark.server.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.CreateAclsMessages;
import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages.Filter;
import io.tidemark.kafka.wire.messages.DescribeAclsMessages;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

final class AclRequestsTest {
    private static final Filter ANY = new Filter(1, null, 1, null, null, 1, 1);

    private final AdminRig rig = new AdminRig();

    @ParameterizedTest
    @CsvSource({
        "2, orders,        3, User:ann, *, 3, 3, ALLOW ann READ on topic orders (strict)",
        "2, orders*,       3, User:ann, *, 3, 3, ALLOW ann READ on topic orders* (literal) (strict)",
        "2, a,             3, 'User:CN=ann,O=b', 10.0.0.1, 3, 2, 'DENY CN=ann,O=b READ on topic a from 10.0.0.1'",
        "2, a,             3, User:urn:a, 2001:db8::/32, 11, 2, DENY urn:a ALTER_CONFIGS on topic a from 2001:db8::/32 (strict)",
        "2, a,             3, Group:temps, *, 3, 2, DENY Group:temps READ on topic a (strict)",
        "7, User:bob,      3, User:ann, *, 13, 3, ALLOW ann CREATE_TOKENS on user User:bob (strict)",
        "4, kafka-cluster, 3, User:ann, *, 12, 3, ALLOW ann IDEMPOTENT_WRITE on cluster (strict)",
        "4, kafka-cluster, 3, User:broker-1, *, 9, 3, ALLOW broker-1 CLUSTER_ACTION on cluster (strict)",
        "2, orders,        4, User:*,   *, 4, 2, DENY * WRITE on topic orders*",
        "2, *,             3, User:ann, *, 2, 3, ALLOW ann ALL on topic * (strict)",
        "3, a*b c,         3, User:ann, *, 3, 3, ALLOW ann READ on group a*b c (strict)",
        "3, *,             4, User:ann, *, 6, 2, DENY ann DELETE on group **",
        "3, *,             3, User:ann, *, 8, 3, ALLOW ann DESCRIBE on group * (strict)",
        "5, pay,           4, User:ann, *, 4, 3, ALLOW ann WRITE on transactional id pay* (strict)",
        "2, orders,        3, User:ann, *, 11, 3, ALLOW ann ALTER_CONFIGS on topic orders (strict)",
        "4, kafka-cluster, 3, User:ann, *, 10, 3, ALLOW ann DESCRIBE_CONFIGS on cluster (strict)",
        "4, kafka-cluster, 3, User:ann, *, 7, 3, ALLOW ann ALTER on cluster (strict)"
    })
    void shouldStoreABindingAndDescribeItAsItWas(ArgumentsAccessor row) {
        Creation binding = binding(row);

        assertThat(create(binding)).containsExactly(new CreateAclsMessages.CreationResult(KafkaError.NONE, null));

        assertThat(rig.acls).extracting(Acl::toString).containsExactly(row.getString(7));
        var entry = new DescribeAclsMessages.Acl(
                binding.principal(), binding.host(), binding.operation(), binding.permissionType());
        assertThat(describe(ANY).resources())
                .containsExactly(new DescribeAclsMessages.Resource(
                        binding.resourceType(), binding.resourceName(), binding.resourcePatternType(), List.of(entry)));
    }

    @ParameterizedTest
    @CsvSource({
        "2, '',            4, User:ann,      *,   3,  3, name is empty",
        "2, a,             2, User:ann,      *,   3,  3, LITERAL or PREFIXED",
        "2, a,             3, ann,           *,   3,  3, User:NAME",
        "2, a,             3, User:,         *,   3,  3, a principal is",
        "2, a,             3, User:ann,      '',  3,  3, a host has",
        "2, a,             3, User:ann,      *,   1,  3, the operation must",
        "2, a,             3, User:ann,      *,   16, 3, the operation must",
        "8, a,             3, User:ann,      *,   8,  3, the resource type must",
        "4, kafka,         4, User:ann,      *,   7,  3, kafka-cluster"
    })
    void shouldRefuseABindingThatIsMalformedAndStoreTheOthers(ArgumentsAccessor row) {
        var results = create(binding(row), new Creation(2, "good", 3, "User:bob", "*", 3, 3));

        assertThat(results)
                .extracting(CreateAclsMessages.CreationResult::errorCode)
                .containsExactly(KafkaError.INVALID_REQUEST, KafkaError.NONE);
        assertThat(results.get(0).errorMessage()).contains(row.getString(7));
        assertThat(rig.acls).extracting(Acl::principal).containsExactly("bob");
    }

    @ParameterizedTest
    @CsvSource({
        "2, a,  3, User:bob, 10.0.0.0/33, 3, 2, a range of hosts",
        "2, a,  3, User:broker-1, *, 3,  2, brokers",
        "2, a,  3, User:bob,    *,   3,  1, ALLOW or DENY",
        "2, a,  3, User:bob,    *,   3,  9, ALLOW or DENY"
    })
    void shouldAllowNothingBesideADenialThatItCannotStore(ArgumentsAccessor row) {
        var results = create(
                new Creation(2, "a", 3, "User:*", "*", 2, 3),
                binding(row),
                new Creation(3, "g", 3, "User:*", "*", 3, 3),
                new Creation(2, "a", 3, "User:eve", "*", 3, 2));

        assertThat(results.subList(0, 3)).allSatisfy(result -> {
            assertThat(result.errorCode()).isEqualTo(KafkaError.INVALID_REQUEST);
            assertThat(result.errorMessage()).contains(row.getString(7));
        });
        assertThat(results.get(3).errorCode()).isEqualTo(KafkaError.NONE);
        assertThat(rig.acls).extracting(Acl::toString).containsExactly("DENY eve READ on topic a");
    }

    @ParameterizedTest
    @CsvSource({"true, NONE", "false, CLUSTER_AUTHORIZATION_FAILED"})
    void shouldLetKafkasAlterOnTheClusterChangeAclsButNotTheOneThatAnEarlierReleaseStored(
            boolean strict, KafkaError expected) {
        rig.restrictTo();
        rig.acls.add(new Acl(Acl.Permission.ALLOW, "eve", Access.toCluster(Operation.ALTER), strict));
        rig.acls.add(new Acl(Acl.Permission.DENY, "eve", Access.toCluster(Operation.DESCRIBE)));

        assertThat(create(new Creation(2, "a", 3, "User:ann", "*", 3, 3)).get(0).errorCode())
                .isEqualTo(expected);
    }

    @Test
    void shouldCreateListAndDeleteAThousandAclsEachByItsOwnFilter() {
        createListAndDelete(1_000);
    }

    @Test
    @Tag("slow")
    @Timeout(60)
    void shouldCreateListAndDeleteAsManyAclsAsAClusterHoldsEachByItsOwnFilter() {
        createListAndDelete(AclChange.MAX_ACLS);
    }

    private void createListAndDelete(int count) {
        List<Creation> bindings = IntStream.range(0, count)
                .mapToObj(i -> new Creation(2, "t" + i % 200, 3, "User:u" + i / 200, "*", 3, 3))
                .toList();
        List<Filter> filters = bindings.stream()
                .map(each -> new Filter(2, each.resourceName(), 3, each.principal(), "*", 3, 3))
                .toList();

        assertThat(create(bindings.toArray(Creation[]::new))).allMatch(result -> result.errorCode() == KafkaError.NONE);
        assertThat(describe(ANY).resources().stream()
                        .mapToInt(each -> each.acls().size())
                        .sum())
                .isEqualTo(bindings.size());
        assertThat(rig.ask(DeleteAclsMessages.API, new DeleteAclsMessages.Request(filters))
                        .filterResults())
                .hasSameSizeAs(filters)
                .allMatch(result -> result.matchingAcls().size() == 1);
        assertThat(rig.acls).isEmpty();
    }

    @Test
    void shouldLeaveAStoredEntryItsMeaningAndDeleteBothKinds() {
        Acl stored = new Acl(Acl.Permission.ALLOW, "ann", Access.toTopic(Operation.ALTER, "a"));
        rig.acls.add(stored);

        create(new Creation(2, "a", 3, "User:ann", "*", 7, 3), new Creation(2, "b", 3, "User:ann", "*", 7, 3));
        assertThat(rig.acls).extracting(Acl::strict).containsExactly(false, true);

        var results = rig.ask(DeleteAclsMessages.API, new DeleteAclsMessages.Request(List.of(ANY)))
                .filterResults();
        assertThat(results.get(0).matchingAcls()).hasSize(2);
        assertThat(rig.acls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, ab, ab ab", "2, abc, * ab", "2, ab, * ab ab", "3, ab, ab", "4, , ab b", "3, *, *"})
    void shouldMatchPatternsAsKafkaDoes(int pattern, String name, String expected) {
        allowReading("*", "ab", "ab*", "b*");

        assertThat(describe(new Filter(2, name, pattern, "User:ann", "*", 3, 3)).resources())
                .extracting(DescribeAclsMessages.Resource::resourceName)
                .containsExactly(expected.split(" "));
    }

    @Test
    void shouldDeleteWhatEachFilterMatchesInOneWriteAfterContention() {
        allowReading("a", "b");
        rig.restrictTo(Access.toCluster(Operation.ALL));
        rig.contendedWrites = 2;
        List<Filter> filters = List.of(
                new Filter(2, "a", 3, null, null, 1, 1),
                new Filter(1, null, 1, "User:bob", null, 1, 1),
                new Filter(1, null, 1, null, "::1", 1, 1),
                new Filter(2, null, 1, null, null, 4, 1),
                new Filter(2, null, 1, null, null, 1, 2),
                new Filter(0, null, 1, null, null, 1, 1));

        var exchange = rig.start(DeleteAclsMessages.API, new DeleteAclsMessages.Request(filters));
        rig.scheduler.advance(Duration.ofSeconds(1));

        var results = exchange.response().filterResults();
        assertThat(results).extracting(result -> result.matchingAcls().size()).containsExactly(1, 0, 0, 0, 0, 0);
        assertThat(results.get(5).errorCode()).isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(rig.acls).extracting(acl -> acl.access().name()).containsExactly("b", "");
        assertThat(rig.sent).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"3, " + AclSearch.MAX_MATCHES, "4, " + AclSearch.MAX_COMPARISONS})
    void shouldRefuseTheFiltersBeyondTheBounds(int operation, int bound) {
        allowReading(IntStream.range(0, 1_000).mapToObj(i -> "t" + i).toArray(String[]::new));
        var request = new DeleteAclsMessages.Request(
                Collections.nCopies(bound / 1_000 + 1, new Filter(1, null, 1, null, null, operation, 1)));

        assertThat(rig.ask(DeleteAclsMessages.API, request).filterResults())
                .extracting(DeleteAclsMessages.FilterResult::errorCode)
                .endsWith(KafkaError.NONE, KafkaError.POLICY_VIOLATION);
    }

    @Test
    void shouldSayThatAclsAreNotEnforced() {
        rig.enforced = false;

        assertThat(describe(ANY).errorCode()).isEqualTo(KafkaError.SECURITY_DISABLED);
        assertThat(create(new Creation(2, "a", 3, "User:ann", "*", 3, 2)).get(0).errorCode())
                .isEqualTo(KafkaError.SECURITY_DISABLED);
        assertThat(rig.acls).isEmpty();
    }

    private static Creation binding(ArgumentsAccessor row) {
        return new Creation(
                row.getInteger(0),
                row.getString(1),
                row.getInteger(2),
                row.getString(3),
                row.getString(4),
                row.getInteger(5),
                row.getInteger(6));
    }

    private void allowReading(String... topics) {
        Stream.of(topics)
                .forEach(topic ->
                        rig.acls.add(new Acl(Acl.Permission.ALLOW, "ann", Access.toTopic(Operation.READ, topic))));
    }

    private List<CreateAclsMessages.CreationResult> create(Creation... creations) {
        return rig.ask(CreateAclsMessages.API, new CreateAclsMessages.Request(List.of(creations)))
                .results();
    }

    private DescribeAclsMessages.Response describe(Filter filter) {
        return rig.ask(
                DescribeAclsMessages.API,
                new DescribeAclsMessages.Request(
                        filter.resourceTypeFilter(),
                        filter.resourceNameFilter(),
                        filter.patternTypeFilter(),
                        filter.principalFilter(),
                        filter.hostFilter(),
                        filter.operation(),
                        filter.permissionType()));
    }
}
