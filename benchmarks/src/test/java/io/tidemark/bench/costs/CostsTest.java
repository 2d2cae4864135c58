package io.tidemark.bench.costs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.bench.costs.CostMeter.Window;
import io.tidemark.bench.costs.CostReport.Costs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CostsTest {
    private static final Cost NOTHING = new Cost(0, Map.of(), 0, 0, 0);

    @Test
    void shouldCountUnnamedCallsAndOperationsOnARing() throws IOException {
        List<String> output = List.of(
                "# started on Fri Jan  1 12:00:00 2027",
                "",
                "100,,raw_syscalls:sys_enter,5240313,100.00,,",
                "20,,context-switches,5240313,100.00,,",
                "70,,syscalls:sys_enter_write,5240313,100.00,,",
                "5,,io_uring:io_uring_submit_req,5240313,100.00,,",
                "3,,syscalls:sys_exit_futex,5240313,100.00,,",
                "4,,syscalls:sys_exit_write,5240313,100.00,,");

        assertThat(PerfEvents.parse(output, 9))
                .isEqualTo(new Cost(105, Map.of("write", 70.0, "other", 30.0, "on a ring", 5.0), 20, 7, 9));
    }

    @Test
    void shouldNotTakeAMissingCountForZero() {
        assertThatThrownBy(() -> PerfEvents.parse(List.of("<not supported>,,context-switches,0,100.00,,"), 0))
                .hasMessageContaining("context-switches");
        assertThatThrownBy(() -> PerfEvents.parse(List.of(), 0)).hasMessageContaining(PerfEvents.ALL_CALLS);
    }

    @Test
    void shouldAskOnlyForCallsThatTheKernelHas() {
        assertThat(PerfEvents.options(List.of("syscalls:sys_enter_read", "syscalls:sys_enter_reboot")))
                .contains("--event=raw_syscalls:sys_enter,context-switches,syscalls:sys_enter_read");
    }

    @Test
    void shouldCountNewThreadsAndNotSubtractEndedOnes() {
        Map<String, Long> before = Allocations.parse(7, List.of("1 100", "2 5000"));
        Map<String, Long> after = Allocations.parse(7, List.of("1 130", "3 8"));

        assertThat(Allocations.between(before, after)).isEqualTo(38);
    }

    @Test
    void shouldReadWhatTheAgentWrites(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("allocated.txt");

        AllocationAgent.agentmain(file.toString());

        assertThat(Allocations.parse(7, Files.readAllLines(file))).isNotEmpty();
    }

    @Test
    void shouldLeaveOutCompilersAndEndedThreads(@TempDir Path task) throws IOException {
        assertThat(CostMeter.isCounted(task)).isFalse();
        Files.writeString(task.resolve("comm"), "C2 CompilerThre\n");
        assertThat(CostMeter.isCounted(task)).isFalse();
        Files.writeString(task.resolve("comm"), "kafka-io-1\n");
        assertThat(CostMeter.isCounted(task)).isTrue();
    }

    @Test
    void shouldSubtractTheIdleRateForTheDurationOfTheLoad() {
        Window idle = new Window(new Cost(40, Map.of("futex", 40.0), 8, 4, 400), 4, 0);
        Window load = new Window(new Cost(100, Map.of("futex", 20.0, "read", 80.0), 20, 10, 1000), 2, 8);

        assertThat(load.perRequest(idle)).isEqualTo(new Cost(10, Map.of("futex", 0.0, "read", 10.0), 2, 1, 100));
    }

    @Test
    void shouldListTheCallsThatAnySystemMakes() {
        CostReport report = new CostReport();
        report.add("kafka", new Costs(new Cost(3, Map.of("read", 3.0), 2, 1, 12_345.6), NOTHING, NOTHING));
        report.add("tidemark", new Costs(new Cost(0, Map.of("futex", 0.01), 1, -0.01, 50), NOTHING, NOTHING));

        assertThat(report.table().markdown().lines())
                .startsWith(
                        "| three brokers | kafka | tidemark |",
                        "|---|---|---|",
                        "| batch: system calls | 3.0 | 0.0 |",
                        "| - read | 3.0 | 0.0 |",
                        "| batch: context switches | 2.0 | 1.0 |",
                        "| batch: hand-offs | 1.0 | 0.0 |",
                        "| batch: bytes allocated | 12,346 | 50.0 |");
        assertThat(report.json(Map.of("count", 5)))
                .contains("\"count\": 5", "\"idleSecond\"", "\"futex\": 0.01", "\"bytesAllocated\": 12345.6");
    }
}
