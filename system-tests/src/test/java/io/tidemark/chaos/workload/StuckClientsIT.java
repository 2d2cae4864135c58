package io.tidemark.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.Promises;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StuckClientsIT {
    @Test
    void shouldFailARunWhoseClientsGetNowhereAfterTheHeal(@TempDir Path directory) throws IOException {
        RunFolder folder = new RunFolder(directory);
        Promises promises = new Promises(Promises.Durability.ACKS_ALL, 100, Promises.Minimum.NONE);
        RunInfo run = new RunInfo("stuck", 1, 0, Map.of(), WorkloadPlan.of(1), promises);
        try (ServerSocket silent = new ServerSocket(0);
                Recording recording = Recording.begin(folder, run, new SystemClock());
                Workload workload = Workload.start(
                        recording,
                        List.of(new Endpoint("127.0.0.1", silent.getLocalPort())),
                        new SeededRandomness(run.seed()))) {
            workload.finishLoad();
        }

        assertThat(folder.history())
                .content()
                .contains(Recording.EXPECTATION_FAILED, "every producer writes", "the consumers catch up");
    }
}
