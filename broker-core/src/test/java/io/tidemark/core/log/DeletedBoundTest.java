package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeletedBoundTest {
    private static final DeletedBound BOUND = new DeletedBound(2_000_000_000, 25);

    private final SimDisk disk = new SimDisk();

    @ParameterizedTest
    @CsvSource({"-1, 5, 5, 0", "-1, 0, 0, 0", "0, 5, 5, 30", "4, 5, 5, 30", "5, 5, 5, 10", "5, 0, 5, 10", "6, 5, 5, 0"})
    void shouldTakeTheStartForADeletionOnlyInALaterGeneration(int last, int next, int generation, long offset) {
        assertThat(new DeletedBound(last, 10).entering(next, 30)).isEqualTo(new DeletedBound(generation, offset));
    }

    @Test
    void shouldBeStoredByACleanClose() {
        LogDirectories logs = load();
        open(logs).deletions().deletedBound(BOUND);
        logs.closeCleanly();

        assertThat(open(load()).deletions().deletedBound()).isEqualTo(BOUND);
    }

    @Test
    void shouldBeStoredByARestartAtAnOffset() {
        Log log = open(load());
        log.deletions().deletedBound(BOUND);
        log.truncateFullyAndStartAt(25);
        disk.processCrash();

        assertThat(open(load()).deletions().deletedBound()).isEqualTo(BOUND);
    }

    private LogDirectories load() {
        return LogDirectories.load(
                disk,
                new ManualScheduler(new ManualClock()),
                LogDirectories.Settings.of(List.of(Path.of("/logs")), LogConfig.DEFAULTS),
                Runnable::run,
                LoadProgress.SILENT);
    }

    private static Log open(LogDirectories logs) {
        return logs.open(new TopicPartition("orders", 0), new TopicId(1, 2), LogConfig.DEFAULTS);
    }
}
