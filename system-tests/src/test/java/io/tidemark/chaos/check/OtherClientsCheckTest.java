package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.RunVerdict.Outcome;
import io.tidemark.chaos.model.ClientEvent;
import io.tidemark.chaos.model.ClientEvent.Kind;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.Library;
import io.tidemark.chaos.model.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each case spoils a history of kafkajs that passes. Times are in seconds; the faults end at 200. */
final class OtherClientsCheckTest {
    private static final long SECOND = 1_000_000_000;
    private static final int END = 200;

    private final List<ClientEvent> events = new ArrayList<>();
    /** The committed records. Offsets are even, so that there are gaps, as markers leave them. */
    private final List<Delivery> log = new ArrayList<>();

    private final Library library = Library.KAFKAJS;
    private long nextValue;
    private Delivery aborted;

    @BeforeEach
    void playAGoodRun() {
        add(0, Role.HARNESS, Kind.LAUNCHED, List.of(), "2.2.4");
        produceAndConsume(1);
        aborted = new Delivery(0, 1_001, nextValue++);
        add(5, Role.TRANSACTIONAL, Kind.ABORTED, List.of(aborted), "");
        add(END, Role.HARNESS, Kind.FAULTS_ENDED, List.of(), "");
        produceAndConsume(END + 1);
    }

    @Test
    void shouldPassAndCountEveryClientOfAGoodRun() {
        OtherClientsCheck.Result result = check();

        assertThat(result.findings()).isEmpty();
        assertThat(result.shortfalls()).noneMatch(text -> text.startsWith("kafkajs"));
        assertThat(verdicts(Outcome.PASSED)).isEqualTo(Role.CLIENTS);
        assertThat(result.clients())
                .extracting(ClientVerdict::summary)
                .contains(
                        "kafkajs 2.2.4 quiet-idempotent: PASSED, 8 records acknowledged, 1 silences, 0 starts, 0 errors,"
                                + " 0 fatal errors, resumed 1.00 s");
    }

    @Test
    void shouldNotPassALibraryThatDidNothing() {
        assertThat(check().clients())
                .filteredOn(client -> client.library() == Library.LIBRDKAFKA)
                .hasSize(7)
                .allMatch(client -> client.outcome() == Outcome.INCONCLUSIVE);
        assertThat(check().shortfalls()).contains("librdkafka: the final read did not reach the end");
    }

    @Test
    void shouldNotTakeASuccessorsFirstSendForOneAfterASilence() {
        add(100, Role.QUIET_IDEMPOTENT, Kind.STARTED, List.of(), "");

        assertThat(verdicts(Outcome.INCONCLUSIVE)).containsExactly(Role.QUIET_IDEMPOTENT);
        assertThat(check().shortfalls()).contains("kafkajs quiet-idempotent, silences: 0, needed: 1");
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKAJS, IDEMPOTENT, 1, send: KafkaJSProtocolError UNKNOWN_PRODUCER_ID (not retriable), false",
        "KAFKAJS, TRANSACTIONAL, 1, commit: KafkaJSProtocolError NOT_COORDINATOR_FOR_GROUP (retriable), true",
        "KAFKAJS, TRANSACTIONAL, 1, commit: KafkaJSProtocolError INVALID_TXN_STATE (not retriable), false",
        "KAFKAJS, MEMBER, 1, poll: KafkaJSGroupCoordinatorNotFound (not retriable), true",
        "KAFKAJS, MEMBER, 1, poll: KafkaJSProtocolError UNKNOWN (not retriable), false",
        "KAFKAJS, MEMBER, 1, poll: KafkaJSSASLAuthenticationError SCRAM failed: Closed connection, true",
        "KAFKAJS, MEMBER, 1, poll: KafkaJSSASLAuthenticationError SCRAM failed: Authentication failed, false",
        "KAFKAJS, MEMBER, 1, poll: KafkaJSSASLAuthenticationError SCRAM failed: Request Sasl timed out, false",
        "JAVA_OLD, TRANSACTIONAL, 1, commit: (retriable), false",
        "JAVA_OLD, TRANSACTIONAL, 59, abort: ProducerFencedException, false",
        "JAVA_OLD, TRANSACTIONAL, 60, abort: ProducerFencedException, true",
        "JAVA_OLD, TRANSACTIONAL, 60, abort: Unhandled error in EndTxnResponse, false",
        "LIBRDKAFKA, IDEMPOTENT, 60, send: fenced, false"
    })
    void shouldFailOnAFatalErrorUnlessKafkaGivesTheSame(
            Library whose, Role role, int seconds, String detail, boolean allowed) {
        events.add(new ClientEvent(10 * SECOND, (10 + seconds) * SECOND, whose, role, Kind.FATAL, List.of(), detail));

        assertThat(check().findings()).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo("other-fatal");
            assertThat(finding.allowed()).isEqualTo(allowed ? 1 : 0);
            assertThat(finding.illegal()).isEqualTo(allowed ? 0 : 1);
            assertThat(finding.examples().get(0).evidence()).hasSize(allowed ? 1 : 0);
        });
        assertThat(verdicts(Outcome.FAILED)).isEqualTo(allowed ? List.of() : List.of(role));
    }

    @ParameterizedTest
    @CsvSource({
        "0, commit: KafkaJSProtocolError NOT_COORDINATOR_FOR_GROUP (retriable), 1",
        "160, commit: KafkaJSProtocolError NOT_COORDINATOR_FOR_GROUP (retriable), 0",
        "161, commit: KafkaJSProtocolError NOT_COORDINATOR_FOR_GROUP (retriable), 1",
        "160, poll: KafkaJSGroupCoordinatorNotFound, 0",
        "161, poll: KafkaJSGroupCoordinatorNotFound, 1",
        "161, poll: KafkaJSSASLAuthenticationError SCRAM failed: Closed connection, 1"
    })
    void shouldExcuseKafkajsOnlyNearAFault(int second, String error, long illegal) {
        events.add(new ClientEvent(
                second * SECOND, second * SECOND, Library.KAFKAJS, Role.TRANSACTIONAL, Kind.FATAL, List.of(), error));

        assertThat(check().findings()).extracting(Finding::illegal).containsExactly(illegal);
    }

    @ParameterizedTest
    @EnumSource(names = "HARNESS", mode = EnumSource.Mode.EXCLUDE)
    void shouldGiveEachClientSixtySecondsToResume(Role role) {
        Predicate<ClientEvent> afterTheFaults = event -> event.role() == role && event.timeNanos() > END * SECOND;

        endAt(END + 60, afterTheFaults);
        assertThat(illegal()).doesNotContain("other-not-resumed");
        endAt(END + 61, afterTheFaults);
        assertThat(illegal()).contains("other-not-resumed");
        assertThat(verdicts(Outcome.FAILED)).containsExactly(role);
    }

    @Test
    void shouldNotTakeOldRecordsOrOtherPartitionsForAResumption() {
        events.removeIf(event -> event.role() == Role.ASSIGNED && event.timeNanos() > END * SECOND);
        add(
                END + 1,
                Role.ASSIGNED,
                Kind.READ,
                log.stream()
                        .filter(record -> record.key() != 3 || record.value() < 12)
                        .toList(),
                "");
        add(END + 2, Role.ASSIGNED, Kind.ERROR, List.of(), "no coordinator");

        assertThat(illegal()).contains("other-not-resumed", "other-undelivered");
        assertThat(check().findings().get(0).examples().get(0).text())
                .isEqualTo("kafkajs assigned: resumed: never; its last error: no coordinator");
    }

    @Test
    void shouldFindALostRecordAndThatSomebodyHadReadIt() {
        log.remove(log.size() - 1);

        assertThat(illegal()).containsExactly("other-lost", "other-reads-differ");
    }

    @ParameterizedTest
    @CsvSource({"IDEMPOTENT, 29, false", "IDEMPOTENT, 30, true", "TRANSACTIONAL, 30, false"})
    void shouldAllowADuplicateOnlyIfTheProducerCouldHaveExpired(Role role, int seconds, boolean allowed) {
        Delivery first = stored(0, nextValue++);
        long began = 250 * SECOND;
        events.add(
                new ClientEvent(began, began + seconds * SECOND, library, role, Kind.ACKNOWLEDGED, List.of(first), ""));
        deliver(List.of(first, stored(0, first.value())));

        assertThat(check().findings()).extracting(Finding::kind).containsExactly("other-duplicate");
        assertThat(illegal()).hasSize(allowed ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource({"ACKNOWLEDGED, true", "UNKNOWN, false"})
    void shouldDemandTheOrderOfAcknowledgedRecords(Kind earlier, boolean fails) {
        List<Delivery> swapped = List.of(stored(0, nextValue + 1), stored(0, nextValue));
        add(250, Role.IDEMPOTENT, earlier, swapped.subList(1, 2), "");
        add(251, Role.IDEMPOTENT, Kind.ACKNOWLEDGED, swapped.subList(0, 1), "");
        deliver(swapped);

        assertThat(illegal()).isEqualTo(fails ? List.of("other-reordered") : List.of());
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true", "2, false"})
    void shouldDemandAllOrNothingOfAnUnknownTransaction(int storedRecords, boolean fails) {
        List<Delivery> sent = List.of(new Delivery(0, -1, nextValue++), new Delivery(2, -1, nextValue++));
        add(250, Role.TRANSACTIONAL, Kind.UNKNOWN, sent, "");
        deliver(sent.stream()
                .limit(storedRecords)
                .map(record -> stored(record.key(), record.value()))
                .toList());

        assertThat(illegal()).isEqualTo(fails ? List.of("other-torn") : List.of());
    }

    @Test
    void shouldFindReadsOfAbortedAndOfUnknownRecords() {
        add(
                250,
                Role.MEMBER,
                Kind.READ,
                List.of(aborted, new Delivery(1, 0, log.get(0).value())),
                "");

        assertThat(illegal()).containsExactly("other-aborted-read", "other-unknown-record");
        assertThat(verdicts(Outcome.FAILED)).containsExactly(Role.MEMBER);
    }

    @Test
    void shouldFindARecordThatTheGroupSkipped() {
        events.removeIf(event -> event.role() == Role.RESTARTING_MEMBER && event.timeNanos() < END * SECOND);

        assertThat(illegal()).containsExactly("other-undelivered");
    }

    @ParameterizedTest
    @CsvSource({
        "OFFSETS_COMMITTED, 0, true",
        "OFFSETS_COMMITTED, 1, false",
        "OFFSETS_COMMITTED, 2, true",
        "OFFSETS_UNKNOWN, 1, false"
    })
    void shouldDemandAStartAtTheCommittedOffset(Kind commit, int start, boolean fails) {
        List<Delivery> partition =
                log.stream().filter(record -> record.key() == 0).toList();
        add(250, Role.ASSIGNED, commit, List.of(new Delivery(0, partition.get(0).offset() + 1, -1)), "");
        add(251, Role.ASSIGNED, Kind.STARTED, List.of(), "");
        add(252, Role.ASSIGNED, Kind.READ, partition.subList(start, partition.size()), "");

        assertThat(illegal()).isEqualTo(fails ? List.of("other-wrong-position") : List.of());
    }

    private void produceAndConsume(int second) {
        int from = log.size();
        for (Role role : Role.CLIENTS.stream().filter(Role::isProducer).toList()) {
            add(
                    second,
                    role,
                    Kind.ACKNOWLEDGED,
                    role.partitions().stream()
                            .map(key -> stored(key, nextValue++))
                            .toList(),
                    "");
        }
        List<Delivery> added = List.copyOf(log.subList(from, log.size()));
        add(
                second + 1,
                Role.MEMBER,
                Kind.READ,
                added.stream().filter(record -> record.key() < 2).toList(),
                "");
        add(
                second + 1,
                Role.RESTARTING_MEMBER,
                Kind.READ,
                added.stream().filter(record -> record.key() >= 2).toList(),
                "");
        add(second + 1, Role.ASSIGNED, Kind.STARTED, List.of(), "");
        add(second + 1, Role.ASSIGNED, Kind.READ, added, "");
        add(
                second + 1,
                Role.ASSIGNED,
                Kind.OFFSETS_COMMITTED,
                added.stream()
                        .map(record -> new Delivery(record.key(), record.offset() + 1, -1))
                        .toList(),
                "");
    }

    private Delivery stored(int partition, long value) {
        Delivery record = new Delivery(partition, 2L * log.size(), value);
        log.add(record);
        return record;
    }

    private void deliver(List<Delivery> records) {
        add(290, Role.MEMBER, Kind.READ, records, "");
        add(290, Role.ASSIGNED, Kind.READ, records, "");
    }

    /** The other member of the group has a record of every partition, so that it resumes alone. */
    private void endAt(int second, Predicate<ClientEvent> which) {
        events.replaceAll(event -> which.test(event)
                ? new ClientEvent(
                        event.beganNanos(), second * SECOND, library, event.role(), event.kind(), event.records(), "")
                : event);
        Stream.of(Role.MEMBER, Role.RESTARTING_MEMBER)
                .map(member -> new ClientEvent(0, (END + 2) * SECOND, library, member, Kind.READ, log, ""))
                .filter(which.negate())
                .forEach(events::add);
    }

    private void add(int second, Role role, Kind kind, List<Delivery> records, String detail) {
        events.add(new ClientEvent(second * SECOND, second * SECOND, library, role, kind, records, detail));
    }

    private OtherClientsCheck.Result check() {
        List<ClientEvent> all = new ArrayList<>(events);
        long last = 300 * SECOND;
        Collections.addAll(
                all,
                new ClientEvent(last, last, library, Role.HARNESS, Kind.READ, log, ""),
                new ClientEvent(last, last, library, Role.HARNESS, Kind.AT_END, List.of(), ""));
        all.sort(Comparator.comparingLong(ClientEvent::timeNanos));
        FaultSpan fault = new FaultSpan("kill", List.of(), "", SECOND, 100 * SECOND, FaultSpan.Harm.NONE);
        return OtherClientsCheck.check(all, List.of(fault), Duration.ofSeconds(30));
    }

    private List<String> illegal() {
        return check().findings().stream()
                .filter(finding -> finding.illegal() > 0)
                .map(Finding::kind)
                .toList();
    }

    private List<Role> verdicts(Outcome outcome) {
        return check().clients().stream()
                .filter(client ->
                        client.outcome() == outcome && (outcome == Outcome.FAILED || client.library() == library))
                .map(ClientVerdict::role)
                .toList();
    }
}
