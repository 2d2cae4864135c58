package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What is done to many logs at once. */
final class ManyLogsTest {
    private static final List<TopicPartition> NAMES = IntStream.range(0, 25)
            .mapToObj(number -> new TopicPartition("many", number))
            .toList();

    private final LogRig rig = new LogRig();

    @Test
    void shouldWriteTenEpochFilesAtATime() {
        rig.directories.createAll(NAMES, LogRig.TOPIC_ID, rig.config);
        rig.directories.logs().forEach(log -> log.becomeLeader(1));

        for (int written : new int[] {10, 20, 25}) {
            rig.scheduler.advance(Duration.ofMillis(200));
            assertThat(NAMES)
                    .filteredOn(name -> rig.disk.exists(LogRig.DIRECTORY.resolve(name + "/leader-epoch-checkpoint")))
                    .hasSize(written);
        }
    }

    @Test
    void shouldCreateLogsDurablyOnSeveralThreads() {
        rig.directories.closeCleanly();
        List<Path> paths = List.of(LogRig.DIRECTORY);
        LogDirectories.World world = new LogDirectories.World(
                rig.disk,
                rig.scheduler,
                new SeededRandomness(1),
                LogFlushers.onScheduler(paths, rig.scheduler),
                task -> new Thread(task).start(),
                Optional::empty);

        LogDirectories.load(world, LogDirectories.Settings.of(paths, rig.config), Runnable::run, LoadProgress.SILENT)
                .createAll(NAMES, LogRig.TOPIC_ID, rig.config);
        rig.disk.powerLoss(new SeededRandomness(1));
        rig.start();

        assertThat(rig.directories.logs()).extracting(Log::partition).isEqualTo(NAMES);
    }
}
