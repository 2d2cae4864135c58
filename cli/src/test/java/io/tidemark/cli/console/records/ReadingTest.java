package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.record.LogRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReadingTest {
    private static final int MAX_STEPS = 10_000;

    private final MemoryTopic topic = new MemoryTopic();

    private Findings finish(Reading reading, Query query) {
        Source source = topic.open(query);
        for (int step = 0; step < MAX_STEPS; step++) {
            if (!reading.step(source, () -> true).isZero() || reading.findings().isDone()) {
                return reading.findings();
            }
        }
        throw new AssertionError("the search does not end");
    }

    private Findings search(String parameters) {
        Query query = MemoryTopic.query(parameters);
        return finish(new Reading(query, null), query);
    }

    private List<Match> allPages(String parameters) {
        Query query = MemoryTopic.query(parameters);
        List<Match> all = new ArrayList<>();
        Plan plan = null;
        do {
            Findings page = finish(new Reading(query, plan), query);
            all.addAll(page.matches());
            plan = page.nextPage();
            assertThat(page.matches().size()).isBetween(plan == null ? 0 : Query.MAX_MATCHES, Query.MAX_MATCHES);
            assertThat(all.size()).isLessThan(MAX_STEPS);
        } while (plan != null);
        return all;
    }

    private static List<String> places(Findings findings) {
        return findings.matches().stream()
                .map(match -> match.partition() + "@" + match.offset())
                .toList();
    }

    @Test
    void shouldPageThroughEveryMatchOnceAndInEachPartitionsOrder() {
        long seed = Long.getLong("tidemark.seed", 45);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < 60; round++) {
            boolean isTimeRising = round % 2 == 0;
            fill(random, isTimeRising);
            for (String from : List.of("start", "newest")) {
                List<Match> found = new ArrayList<>(allPages("key=wanted&from=" + from));
                if (from.equals("newest")) {
                    Collections.reverse(found);
                }
                topic.partitions.forEach((number, log) -> assertThat(found.stream()
                                .filter(match -> match.partition() == number)
                                .map(Match::offset)
                                .toList())
                        .isEqualTo(log.records.values().stream()
                                .filter(record -> record.key().equals(MemoryTopic.bytes("wanted")))
                                .map(LogRecord::offset)
                                .toList()));
                if (isTimeRising) {
                    assertThat(found).isSortedAccordingTo(Comparator.comparingLong(Match::timestampMs));
                }
            }
        }
    }

    private void fill(Random random, boolean isTimeRising) {
        topic.partitions.clear();
        int percentWanted = 1 + random.nextInt(100);
        for (int number = random.nextInt(5); number >= 0; number--) {
            MemoryTopic.Partition log = topic.partition(number);
            long timeMs = random.nextInt(200);
            for (int left = random.nextInt(400); left > 0; left--) {
                timeMs = isTimeRising ? timeMs + random.nextInt(3) : random.nextInt(100) - 1;
                log.add(timeMs, random.nextInt(100) < percentWanted ? "wanted" : "other", "");
                log.gap(random.nextInt(20) == 0 ? random.nextInt(5_000) : 0);
            }
        }
    }

    @Test
    void shouldReadLittleForTheNewestRecords() {
        IntStream.range(0, 4).forEach(number -> topic.partition(number).add(5_000));

        Findings findings = search("");

        assertThat(findings.matches()).hasSize(Query.MAX_MATCHES).allMatch(match -> match.offset() >= 4_987);
        assertThat(findings.records()).isLessThan(200);
    }

    @Test
    void shouldReadThePartitionsOfALeaderTogether() {
        IntStream.range(0, 150).forEach(number -> topic.partition(number).add(number, "k", "v"));

        assertThat(places(search("")))
                .hasSize(Query.MAX_MATCHES)
                .startsWith("149@0")
                .endsWith("100@0");
        assertThat(topic.reads).isEqualTo(3);
    }

    @Test
    void shouldGoOnWhenRetentionOvertakesAPartitionThatIsReadWithAnother() {
        topic.partition(0).add(1);
        topic.partition(3).add(3);
        Query query = MemoryTopic.query("");
        Reading reading = new Reading(query, null);
        reading.step(topic.open(query), () -> true);
        topic.partition(3).start = 2;

        assertThat(places(finish(reading, query))).containsExactly("3@2", "0@0");
    }

    @Test
    void shouldFindTheNewestRecordsBehindALongGap() {
        topic.partition(0).add(2).gap(1_000_000_000_000L).add(1).gap(100);
        topic.partition(1);

        assertThat(places(search(""))).containsExactly("0@1000000000002", "0@1", "0@0");
    }

    @Test
    void shouldSayWhenAnOffsetIsOutsideTheLog() {
        topic.partition(0).add(12).start = 10;

        assertThat(places(search("offset=3"))).containsExactly("0@10", "0@11");
        assertThat(search("offset=3").notes())
                .containsExactly("Offset 3 has been deleted from partition 0, which starts at 10.");
        assertThat(search("offset=12").notes())
                .containsExactly("Offset 12 has not been written yet in partition 0, whose next offset is 12.");
        assertThat(search("offset=11").notes()).isEmpty();
        assertThat(search("from=record&partition=0&offset=3").matches()).isEmpty();
        assertThat(search("from=record&partition=0&offset=" + Long.MAX_VALUE).matches())
                .isEmpty();
    }

    @Test
    void shouldStartAtATime() {
        topic.partition(0).add(5);

        assertThat(places(search("time=3"))).containsExactly("0@3", "0@4");
    }

    @Test
    void shouldLeaveOutLaterRecordsFromBeforeTheTime() {
        topic.partition(0)
                .add(10, "k", "v")
                .add(30, "k", "v")
                .add(19, "k", "v")
                .add(-1, "k", "v")
                .add(20, "k", "v");

        assertThat(places(search("time=20"))).containsExactly("0@1", "0@3", "0@4");
    }

    @Test
    void shouldNotHideAPartitionBehindOneLateRecord() {
        for (int late = 50; late < 100; late++) {
            topic.partitions.clear();
            for (int offset = 0; offset < 100; offset++) {
                topic.partition(0).add(offset == late ? 1 : 2_000 + offset, "k", "v");
                topic.partition(1).add(1_000 + offset, "k", "v");
            }

            assertThat(places(search("")))
                    .as("late at %s", late)
                    .startsWith("0@99")
                    .endsWith("0@50");
        }
    }

    @Test
    void shouldNameOpenTransactionsAndOfflinePartitions() {
        topic.partition(0).add(1).uncommitted = 5;
        IntStream.range(1, 11).forEach(number -> topic.partition(number).isOffline = true);

        assertThat(search("").notes())
                .containsExactly(
                        "An open transaction holds back the newest records of partition 0. Include uncommitted records to see them.",
                        "Records may be missing: there was no leader for partitions 1, 2, 3, 4, 5, 6, 7, 8 and 2 more.");
    }

    @Test
    void shouldGoOnWithoutAPartitionThatLosesItsLeader() {
        topic.partition(0).add(3);
        topic.partition(1).add(1);
        Query query = MemoryTopic.query("");
        Reading reading = new Reading(query, null);
        reading.step(topic.open(query), () -> true);
        topic.partition(0).isOffline = true;

        assertThatThrownBy(() -> finish(reading, query)).hasMessage("no leader");
        Findings findings = finish(reading, query);

        assertThat(places(findings)).containsExactly("1@0");
        assertThat(findings.notes()).containsExactly("Records may be missing: there was no leader for partition 0.");
    }

    @Test
    void shouldGoOnWhenRetentionOvertakesIt() {
        topic.partition(0).add(1_000);
        Query query = MemoryTopic.query("from=start");
        Reading reading = new Reading(query, null);
        reading.step(topic.open(query), () -> true);
        topic.partition(0).start = 999;

        Findings findings = finish(reading, query);

        assertThat(places(findings)).containsExactly("0@999");
        assertThat(findings.notes()).containsExactly("Old records were deleted before the search reached them.");
    }

    @Test
    void shouldNotContinueInAnotherTopicOfTheSameName() {
        topic.partition(0).add(60);
        Plan rest = search("").nextPage();
        topic.id = "second";
        Query query = MemoryTopic.query("");

        assertThatThrownBy(() -> finish(new Reading(query, rest), query))
                .hasMessageContaining("deleted and created again");
    }

    @Test
    void shouldTailNewRecordsAndKeepTheLast() {
        topic.partition(0).add(3);
        Query query = MemoryTopic.query("from=tail");
        Reading reading = new Reading(query, null);
        assertThat(finish(reading, query).matches()).isEmpty();

        topic.partition(0).add(1);
        topic.partition(1).add(1);
        assertThat(places(finish(reading, query))).containsExactly("0@3", "1@0");
        topic.partition(0).add(1);
        assertThat(places(finish(reading, query))).containsExactly("0@4", "0@3", "1@0");
        topic.partition(0).add(1_000);
        assertThat(places(finish(reading, query)))
                .hasSize(Query.MAX_MATCHES)
                .startsWith("0@1004")
                .endsWith("0@955");
        assertThat(reading.findings().isDone()).isFalse();
    }

    @Test
    void shouldTellATailOnlyOfATransactionThatStaysOpen() {
        topic.partition(0).uncommitted = 1;
        Query query = MemoryTopic.query("from=tail");
        Reading reading = new Reading(query, null);

        assertThat(finish(reading, query).notes()).isEmpty();
        assertThat(finish(reading, query).notes()).singleElement().asString().contains("open transaction");
        topic.partition(0).add(1);
        assertThat(finish(reading, query).notes()).isEmpty();
    }
}
