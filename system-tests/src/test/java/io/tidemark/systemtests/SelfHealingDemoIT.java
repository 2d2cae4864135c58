package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code tidemark demo --self-healing} on real processes. */
@Tag("slow")
final class SelfHealingDemoIT {
    @TempDir
    private Path directory;

    // Fails if: the demo leaves the mode at advise; the autopilot does not demote a silent broker
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldFillReplaceAndRebuildWithoutALoss() {
        JsonObject report = CommandLine.inThisJvm(directory)
                .json("demo", "--self-healing", "--dir=" + directory.resolve("cluster"), "-o", "json");
        System.out.println(report);

        assertThat(report.getAsJsonArray("decisions"))
                .extracting(each -> each.getAsJsonObject().get("action").getAsString())
                .containsSubsequence("fill", "silent", "rebuild");
        assertThat(figure(report, "fill", "partitions")).isEqualTo(9);
        assertThat(figure(report, "rebuild", "partitions")).isEqualTo(9);
        assertThat(figure(report, "silence", "partitions")).isPositive();
        assertThat(figure(report, "silence", "longestWaitMs"))
                .as("under a session's 6 s")
                .isBetween(1_000L, 5_900L);
        assertThat(report.get("consumed").getAsLong())
                .isGreaterThan(1_000)
                .isEqualTo(report.get("acked").getAsLong());
        assertThat(List.of("lost", "duplicated", "outOfOrder"))
                .allMatch(key -> report.get(key).getAsLong() == 0);
    }

    private static long figure(JsonObject report, String scene, String key) {
        return report.getAsJsonObject(scene).get(key).getAsLong();
    }
}
