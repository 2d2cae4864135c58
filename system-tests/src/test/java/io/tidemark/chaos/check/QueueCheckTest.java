package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.QueueEvent;
import io.tidemark.chaos.model.QueueEvent.Job;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test adds one record's story to a clean run. A step is the beginning of an event's type, and a delivery count. */
final class QueueCheckTest {
    private final List<QueueEvent> events = new ArrayList<>();
    private final List<GroupEvent> members = new ArrayList<>();
    private final NavigableMap<Long, Long> log = new TreeMap<>();
    private long nowNanos;

    @BeforeEach
    void recordACleanRun() {
        tell(MemberKind.NATIVE, "deliver1 release1 deliver2 accept2 confirm2");
        tell(MemberKind.KAFKA_SHARE, "deliver1 reject1 confirm1 dead1");
        tell(MemberKind.NATIVE, "deliver5 release5 dead5");
        List.of(EventType.CLOSED, EventType.KILLED, EventType.STALLED, EventType.FROZEN)
                .forEach(type -> member(QueuePlan.NAME, type));
    }

    @ParameterizedTest
    @CsvSource({
        "wait, skipped",
        "deliver1, skipped",
        "deliver4 release4, skipped",
        "deliver1 reject1 confirm1, dead-letter-missing",
        "deliver5 release5, dead-letter-missing",
        "deliver5, dead-letter-missing",
        "deliver4 release4 dead4, dead-without-cause",
        "deliver1 accept1 confirm1 deliver2, after-confirmation",
        "deliver1 accept1 confirm1 deliver2 deliver3, after-confirmation",
        "deliver4 accept4 confirm4 deliver5 accept5, after-confirmation",
        "deliver1 reject1 confirm1 deliver2 reject2 dead2, after-confirmation",
        "deliver1 accept1 confirm1 deliver1, after-confirmation count-repeated",
        "deliver2 accept2 confirm2 wait deliver1, after-confirmation count-fell",
        "deliver1 deliver1 accept1, count-repeated",
        "deliver3 wait deliver2 accept2, count-fell"
    })
    void shouldFindEachViolation(String story, String kinds) {
        tell(MemberKind.NATIVE, story);

        assertThat(illegal()).containsExactly(kinds.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "deliver1 accept1, a confirmation is lost",
        "deliver1 accept1 deliver2 accept2 confirm2, an accept is lost",
        "deliver1 deliver3 deliver6 accept6, responses are lost and leaders change",
        "deliver2 accept2 confirm2 deliver1, a frozen member wakes",
        "deliver4 accept4 confirm4 deliver5 dead5, the last attempt expires on its way",
        "deliver1 reject1 deliver2 reject2 confirm2 dead1 dead2, a leader dies after its copy"
    })
    void shouldAllowWhatFaultsExplain(String story, String why) {
        tell(MemberKind.NATIVE, story);

        assertThat(illegal()).as(why).isEmpty();
        assertThat(check().shortfalls()).isEmpty();
        assertThat(check().counts()).containsEntry("records judged", 4L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deliver1 accept1", "dead5"})
    void shouldFindAnotherValueThanTheLogHas(String story) {
        tell(MemberKind.NATIVE, story);
        log.put(log.lastKey(), 7L);

        assertThat(illegal()).containsExactly("wrong-value");
    }

    @Test
    void shouldJudgeOnlyTheDeliveriesOfACompactedRecord() {
        tell(MemberKind.NATIVE, "deliver1 deliver1");
        log.remove(log.lastKey());

        assertThat(illegal()).containsExactly("count-repeated");
    }

    @Test
    void shouldFindAnErrorOfItsOwnMembers() {
        member("another", EventType.ERROR);
        assertThat(illegal()).isEmpty();

        member(QueuePlan.NAME, EventType.ERROR);
        assertThat(illegal()).containsExactly("member-error");
    }

    @Test
    void shouldFailARunWithoutRecords() {
        log.clear();

        assertThat(illegal()).containsExactly("nothing-judged");
    }

    @Test
    void shouldFailARunWithoutConfirmations() {
        events.removeIf(event -> event.type() == QueueEventType.CONFIRMED);

        assertThat(illegal()).containsExactly("nothing-judged");
    }

    @Test
    void shouldNotPassARunThatEndedEarlyOrLacksAClient() {
        events.removeIf(
                event -> event.type() == QueueEventType.DEAD_LETTERS || event.client() == MemberKind.KAFKA_SHARE);

        assertThat(illegal()).isEmpty();
        assertThat(check().shortfalls())
                .contains("queue, records judged: 0, needed: 1", "queue, confirmed to Kafka's client: 0, needed: 1");
    }

    @Test
    void shouldKnowWhichPartitionOfTheDeadLettersAFaultHasDamaged() {
        Host host = new Host(Host.Role.BROKER, 2);
        FaultSpan flip = new FaultSpan(
                "bit-flip", List.of(host), "data/broker-2/dlq.chaos-0/0.log", 1, 2, FaultSpan.Harm.DAMAGED_FILES);
        Excuses excuses = new Excuses(List.of(flip));

        assertThat(excuses.damageBefore(host, "dlq.chaos-0 is damaged", 3)).containsExactly(flip);
        assertThat(excuses.damageBefore(host, "dlq.chaos-1 is damaged", 3)).isEmpty();
    }

    private void tell(MemberKind client, String story) {
        long offset = log.size();
        log.put(offset, offset + 100);
        for (String step : story.split(" ", -1)) {
            if (step.equals("wait")) {
                nowNanos += JobHistory.ON_ITS_WAY.toNanos();
                continue;
            }
            String word = step.substring(0, step.length() - 1).toUpperCase(Locale.ROOT);
            QueueEventType type = Stream.of(QueueEventType.values())
                    .filter(each -> each.name().startsWith(word))
                    .findFirst()
                    .orElseThrow();
            Job job = new Job(0, offset, offset + 100, Integer.parseInt(step.substring(word.length())));
            events.add(new QueueEvent(++nowNanos, "m" + job.count(), client, type, List.of(job)));
        }
    }

    private void member(String group, EventType type) {
        members.add(new GroupEvent(++nowNanos, group, "m1", type, Map.of(), List.of(), ""));
    }

    private QueueCheck.Result check() {
        return QueueCheck.check(events, members, List.of(new GroupCheck.Log(new TopicPartition("t", 0), log)), 1);
    }

    private List<String> illegal() {
        return check().findings().stream()
                .filter(finding -> finding.illegal() > 0)
                .map(finding -> finding.kind().substring("queue-".length()))
                .toList();
    }
}
