package io.tidemark.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.FaultSpan.Harm;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.Sample;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ExpectationsTest {
    private static final Host BROKER = new Host(Host.Role.BROKER, 1);

    @Test
    void shouldWantStatusThreeAndCommitsWhileTheDiskIsBad() {
        assertThat(fullDisk(3, 101)).isEmpty();
        assertThat(fullDisk(1, 101)).singleElement().asString().contains("did not halt with status 3");
        assertThat(fullDisk(3, 100)).singleElement().asString().contains("committed nothing new");
    }

    @Test
    void shouldWantAWarningAboutTheDamagedLog() {
        String segment = "data/broker-1/t-0/00000000000000000000.log";
        FaultSpan flip =
                new FaultSpan("bit-flip", List.of(BROKER), "flipped a bit of " + segment, 10, 20, Harm.DAMAGED_FILES);

        assertThat(Expectations.isDetected(flip, List.of("12:00 WARN " + segment + " is cut")))
                .isTrue();
        assertThat(Expectations.isDetected(
                        flip, List.of("12:00 INFO " + segment, "12:00 WARN data/broker-1/t-1 is cut")))
                .isFalse();
    }

    private static List<String> fullDisk(int status, long laterOffset) {
        return Expectations.haltsAlone(
                new FaultSpan("disk-full", List.of(BROKER), "", 10, 20, Harm.FAILING_DISK),
                List.of(new ProcessExit(BROKER, 12, status, false)),
                List.of(sample(11, 100), sample(19, laterOffset), sample(21, 200)),
                List.of(new TopicPartition("t", 0)));
    }

    private static Sample sample(long timeNanos, long offset) {
        return new Sample(
                timeNanos,
                2,
                2,
                2,
                List.of(new Sample.Partition(0, 2, 1, 1, List.of(1, 2), List.of(2), offset, offset)),
                Map.of());
    }
}
