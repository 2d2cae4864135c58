package io.tidemark.server.share;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.model.Principal;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.record.Codec;
import io.tidemark.record.Header;
import io.tidemark.record.Placeholder;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.status.States;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class DeadLetterCopierTest {
    private static final TopicPartition SOURCE = new TopicPartition("jobs", 5);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final ManualClock clock = new ManualClock();
    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(clock));
    private final TreeMap<Long, ByteBuffer> log = new TreeMap<>();
    private final TreeMap<String, TopicState> topics = new TreeMap<>();
    private final List<Write> writes = new ArrayList<>();
    private final DeadLetters target = create("dlq.jobs");
    private AclPolicy acls = new AclPolicy(false, List.of(), List.of());
    private ErrorCode readError = ErrorCode.NONE;
    private DeadLetterCopier copier = copier(SafetyRules.ALL);

    private record Write(TopicPartition target, DeadLetter letter, BiConsumer<ErrorCode, String> callback) {}

    @Test
    void shouldFinishARecordWhenItsCopyIsConfirmed() {
        append(0, 3, "v");
        Claim claim = wake(target, 1, 1);
        assertThat(claim.dead()).hasSize(1);
        assertThat(writes).extracting(Write::target).containsExactly(new TopicPartition("dlq.jobs", 2));

        DeadLetter letter = confirm().get(0);

        assertThat(text(letter.key()) + "=" + text(letter.value())).isEqualTo("k1=v");
        assertThat(headers(letter))
                .containsExactly(
                        "trace=t",
                        "__dlq.errors.topic=jobs",
                        "__dlq.errors.partition=5",
                        "__dlq.errors.offset=1",
                        "__dlq.errors.group=workers",
                        "__dlq.errors.delivery.count=2",
                        "__dlq.errors.message=Offset rejected by client.");
        assertThat(claim.dead()).isEmpty();
    }

    @Test
    void shouldFinishTooEarlyWithThePlantedFault() {
        copier = copier(SafetyRules.without(SafetyRule.DEAD_UNTIL_COPIED));
        append(0, 1, "v");

        assertThat(wake(target, 0, 0).dead()).isEmpty();
    }

    @Test
    void shouldReadNothingForATargetThatTakesNoRecords() {
        readError = ErrorCode.THROTTLED;
        wake(new DeadLetters("dlq.jobs", "", "", false), 0, 1);

        assertThat(confirm())
                .hasSize(2)
                .allMatch(letter -> letter.value() == null && letter.headers().size() == 6);
    }

    @Test
    void shouldRepeatOnlyWhatFailedAndReportTheStall() {
        append(0, 3, "v");
        Claim claim = wake(target, 0, 2);

        for (int i = 0; i < 10; i++) {
            respond(letter -> letter.offset() == 1 ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.NONE);
            assertThat(copier.findings()).hasSize(i < 6 ? 0 : 1);
            copier.wake(claim);
            loops.advance(RETRY);
        }

        assertThat(stall()).contains("workers", "jobs/5", "dlq.jobs", "NOT_ENOUGH_REPLICAS");
        assertThat(confirm()).extracting(DeadLetter::offset).containsExactly(1L);
        assertThat(copier.findings()).isEmpty();
    }

    @Test
    void shouldOmitRemovedRecordsButWaitForUnreadableOnes() {
        log.put(1L, new Placeholder(1, 1, 0, 0).bytes());
        append(2, 1, "v");
        readError = ErrorCode.THROTTLED;
        wake(target, 0, 2);
        assertThat(stall()).contains("offset 0 cannot be read");

        readError = ErrorCode.NONE;
        loops.advance(RETRY);

        assertThat(headers(confirm().get(0))).contains("__dlq.errors.offset=0", "__dlq.errors.omitted=removed");
        assertThat(headers(confirm().get(0))).contains("__dlq.errors.offset=1", "__dlq.errors.omitted=removed");
        assertThat(text(confirm().get(0).value())).isEqualTo("v");
    }

    @Test
    void shouldOmitOnlyARecordThatIsTooLargeAlone() {
        append(0, 2, "v");
        Claim claim = wake(target, 0, 1);

        respond(letter -> ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(confirm()).extracting(letter -> text(letter.key())).containsExactly("k0");
        respond(letter -> ErrorCode.MESSAGE_TOO_LARGE);

        assertThat(headers(confirm().get(0))).contains("__dlq.errors.offset=1", "__dlq.errors.omitted=too large");
        assertThat(claim.dead()).isEmpty();
    }

    @Test
    void shouldWaitForBothRightsAndTheTopic() {
        Acl read = new Acl(Acl.Permission.ALLOW, "ann", Access.toTopic(Access.Operation.READ, "jobs"));
        Acl write = new Acl(Acl.Permission.ALLOW, "ann", Access.toTopic(Access.Operation.WRITE, "dlq.jobs"));
        append(0, 1, "v");
        acls = new AclPolicy(true, List.of(), List.of(write));
        wake(target, 0, 0);
        assertThat(stall()).contains("principal ann READ");
        acls = new AclPolicy(true, List.of(), List.of(read));
        assertThat(stall()).contains("principal ann WRITE");
        acls = new AclPolicy(true, List.of(new Principal("ann")), List.of());
        topics.clear();
        assertThat(stall()).doesNotContain("principal");
        assertThat(writes).isEmpty();

        acls = new AclPolicy(true, List.of(), List.of(read, write));
        create("dlq.jobs");
        loops.advance(RETRY);

        assertThat(confirm()).hasSize(1);
    }

    @Test
    void shouldApplyTheAclsOfTheHostFromWhichTheTopicWasNamed() {
        Access read = Access.toTopic(Access.Operation.READ, "jobs");
        Access write = Access.toTopic(Access.Operation.WRITE, "dlq.jobs");
        append(0, 1, "v");
        for (Access denied : List.of(read, write)) {
            enforce(
                    new Acl(Acl.Permission.ALLOW, "ann", read),
                    new Acl(Acl.Permission.ALLOW, "ann", write),
                    Acl.applicable(Acl.Permission.DENY, "ann", denied, "10.0.0.1"));
            wake(target, 0, 0);
            assertThat(stall()).contains("an ACL denies principal ann " + denied + " from 10.0.0.1");

            enforce(
                    Acl.applicable(Acl.Permission.ALLOW, "ann", read, "10.0.0.0/24"),
                    Acl.applicable(Acl.Permission.ALLOW, "ann", write, "10.0.0.1"),
                    Acl.applicable(Acl.Permission.DENY, "ann", denied, "10.0.0.2"));
            loops.advance(RETRY);
            assertThat(confirm()).hasSize(1);
        }
    }

    private void enforce(Acl... entries) {
        acls = new AclPolicy(true, List.of(), List.of(entries));
    }

    @Test
    void shouldForgetAStalledSourceThatHasNoDeadRunsLeft() {
        topics.clear();
        Claim claim = wake(target, 0, 0);
        assertThat(stall()).contains("dlq.jobs");

        claim.copied(0, 0);
        loops.advance(RETRY);

        assertThat(copier.findings()).isEmpty();
        assertThat(loops.scheduler().size()).isZero();
    }

    @Test
    void shouldBoundMemoryForEachTopicAndInAll() {
        append(0, 1, "x".repeat(1 << 20));
        List<Claim> claims = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            claims.add(wake(target, 0, 0));
        }
        assertThat(writes).hasSize(2);
        for (int i = 0; i < 10; i++) {
            claims.add(wake(create("dlq." + i), 0, 0));
        }
        assertThat(writes).hasSize(8);

        for (int i = 0; i < 5; i++) {
            confirm();
        }

        assertThat(claims).allMatch(claim -> claim.dead().isEmpty());
    }

    // KAFKA-20672, KAFKA-20723, KAFKA-20771
    @Test
    void shouldCopyAThousandLargeCompressedRecordsAcrossALeaderChange() {
        for (int first = 0; first < 1_000; first += 50) {
            append(first, 50, "x".repeat(50_000));
        }
        Claim claim = wake(target, 0, 999);
        TreeSet<String> keys = new TreeSet<>();

        for (int round = 0; round < 100; round++) {
            if (round == 10) {
                writes.clear();
                copier = copier(SafetyRules.ALL);
                claim = wake(claim.state().state(0));
            }
            assertThat(writes).hasSizeLessThanOrEqualTo(21);
            confirm().forEach(letter -> keys.add(text(letter.key())));
        }

        assertThat(keys).hasSize(1_000).doesNotContain("null");
        assertThat(claim.dead()).isEmpty();
    }

    private DeadLetterCopier copier(SafetyRules rules) {
        return new DeadLetterCopier(
                loops.open("dead-letters"),
                clock,
                this::read,
                (partition, letter, callback) -> writes.add(new Write(partition, letter, callback)),
                () -> new DeadLetterTargets(new ClusterView(1, 1, new TreeMap<>(), topics, BrokerPolicy.NONE), acls),
                rules);
    }

    private Cancellable read(ConsumerFetch.Request request, Consumer<List<ConsumerFetch.Result>> callback) {
        Map.Entry<Long, ByteBuffer> batch =
                log.floorEntry(request.entries().get(0).fetchOffset());
        ErrorCode error = batch == null && readError == ErrorCode.NONE ? ErrorCode.OFFSET_OUT_OF_RANGE : readError;
        ByteBuffer bytes = batch != null && error == ErrorCode.NONE ? batch.getValue() : ByteBuffer.allocate(0);
        callback.accept(
                List.of(new ConsumerFetch.Result(SOURCE, error, "", 1_000, log.firstKey(), bytes, null, -1, -1)));
        return () -> {};
    }

    private DeadLetters create(String topic) {
        TopicId id = new TopicId(1, topics.size());
        TreeMap<Integer, PartitionState> partitions = new TreeMap<>();
        for (int number = 0; number < 3; number++) {
            partitions.put(number, States.partition(number, 1, 0, 1));
        }
        topics.put(
                topic,
                new TopicState(
                        topic, id, new TreeMap<>(Map.of("errors.deadletterqueue.group.enable", "true")), partitions));
        return new DeadLetters(topic, "ann", "10.0.0.1", true);
    }

    private void append(long first, int count, String value) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.ZSTD, 8 << 20, 8 << 20);
        List<Header> headers = List.of(
                new Header("trace", UTF_8.encode("t")), new Header("__dlq.errors.topic", UTF_8.encode("earlier")));
        for (int i = 0; i < count; i++) {
            builder.tryAppend(1, UTF_8.encode("k" + (first + i)), ByteBuffer.wrap(value.getBytes(UTF_8)), headers);
        }
        ByteBuffer batch = builder.build(ProducerStamp.NONE);
        RecordBatch.at(batch, 0).assign(first, 0);
        log.put(first, batch);
    }

    private Claim wake(DeadLetters to, long first, long last) {
        Run run = new Run(
                first, last, 2, ShareState.Status.DEAD, 0, "", new ShareState.Dead(ShareState.Cause.REJECTED, to));
        return wake(new ShareState(last + 1, List.of(run), List.of(), run.size()));
    }

    private Claim wake(ShareState state) {
        Claim claim = new Claim(
                "workers",
                SOURCE,
                new TopicId(2, 2),
                new SharePartition(state, ShareSettings.DEFAULTS, null, SafetyRules.ALL, 0));
        copier.wake(claim);
        loops.runAll();
        return claim;
    }

    private List<DeadLetter> confirm() {
        List<DeadLetter> letters = writes.stream().map(Write::letter).toList();
        respond(letter -> ErrorCode.NONE);
        return letters;
    }

    private void respond(Function<DeadLetter, ErrorCode> outcome) {
        writes.forEach(write -> write.callback().accept(outcome.apply(write.letter()), ""));
        writes.clear();
        loops.runAll();
    }

    private String stall() {
        loops.advance(DeadLetterCopier.STALL.plus(RETRY));
        assertThat(copier.findings()).extracting(Finding::kind).containsExactly(Finding.Kind.DEAD_LETTERS_STALLED);
        return copier.findings().get(0).text();
    }

    private static List<String> headers(DeadLetter letter) {
        return letter.headers().stream()
                .map(header -> header.key() + "=" + text(header.value()))
                .toList();
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "null" : UTF_8.decode(bytes.duplicate()).toString();
    }

    private record Claim(String group, TopicPartition partition, TopicId topicId, SharePartition state)
            implements DeadLetterPort.Source {
        @Override
        public List<Run> dead() {
            return state.dead(500);
        }

        @Override
        public void copied(long first, long last) {
            state.copied(first, last);
        }
    }
}
