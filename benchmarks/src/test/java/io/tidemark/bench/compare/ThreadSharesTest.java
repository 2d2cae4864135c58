package io.tidemark.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import com.google.gson.JsonObject;
import io.tidemark.bench.compare.LockProfile.Lock;
import io.tidemark.bench.compare.ThreadShares.Busiest;
import io.tidemark.bench.compare.ThreadShares.Pool;
import io.tidemark.bench.compare.ThreadShares.ThreadTime;
import io.tidemark.bench.probe.Window;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ThreadSharesTest {
    /** Broker 1 has the thread with the most seconds, and broker 2 the one with the largest share. */
    private static final List<ThreadTime> THREADS = List.of(
            new ThreadTime(1, "kafka-io-3-1", 4),
            new ThreadTime(1, "kafka-io-3-2", 4),
            new ThreadTime(1, "kafka-io-3-10", 0.125),
            new ThreadTime(1, "replica-fetcher-2-0", 7.875),
            new ThreadTime(1, "C2 CompilerThread7", 50),
            new ThreadTime(1, "G1 Conc#0", 10),
            new ThreadTime(2, "kafka-io-3-1", 3),
            new ThreadTime(2, "replica-fetcher-1-0", 1),
            new ThreadTime(2, "unused", 0),
            new ThreadTime(2, "GC Thread#12", 20),
            new ThreadTime(2, "VM Thread", 20));

    @Test
    void shouldFindTheLargestShareOfOneBrokerWithoutTheJvmsThreads() {
        ThreadShares shares = ThreadShares.of(THREADS, List.of());

        assertThat(shares.busiest()).isEqualTo(new Busiest(2, "kafka-io-3-1", 75));
        assertThat(shares.dataPathSeconds()).isEqualTo(20);
        assertThat(shares.jvmSeconds()).isEqualTo(100);
        assertThat(shares.pools())
                .containsExactly(new Pool("kafka-io", 55.625, 2, 75), new Pool("replica-fetcher", 44.375, 1, 49.21875));
    }

    @Test
    void shouldFailWithoutAnyTime() {
        assertThatThrownBy(() -> ThreadShares.of(List.of(new ThreadTime(1, "kafka-io-3-1", 0)), List.of()))
                .isInstanceOf(JobFailure.class)
                .hasMessageContaining("schedstat");
    }

    @Test
    void shouldDivideTheDataPathByBytesOrTransactions() {
        ThreadShares shares = ThreadShares.of(THREADS, List.of());

        // 2 GB in records of 1 KiB.
        assertThat(Metric.of(Job.THREADS_PRODUCE, new Window.Result(1_953_125, 5, 0, 0, 0, 0), shares))
                .containsEntry(Metric.DATA_PATH_CPU_SECONDS_PER_GB, 10.0);
        assertThat(Metric.of(Job.THREADS_TRANSACTIONS, new Window.Result(4_000, 5, 0, 0, 0, 0), shares))
                .containsOnly(
                        entry(Metric.BUSIEST_THREAD_PERCENT, 75.0),
                        entry(Metric.DATA_PATH_CPU_MS_PER_TRANSACTION, 5.0),
                        entry(Metric.TRANSACTIONS_PER_SECOND, 800.0));
    }

    @Test
    void shouldReportTheThreadThePoolsAndTheLocks() {
        ThreadShares shares = ThreadShares.of(THREADS, List.of(new Lock("a.Pool", "a.Pool.take", 1.5)));
        Job job = Job.THREADS_TRANSACTIONS;
        List<Sample> samples = List.of(new Sample(
                new Sample.Id(Phase.THREADS, "tidemark", job, 1),
                Metric.of(job, new Window.Result(4_000, 5, 0, 0, 0, 0), shares),
                Usage.NONE,
                shares,
                null));
        List<Row> rows = Row.select(List.of("threads-transactions"), List.of(Phase.THREADS));

        assertThat(new Table(rows, samples).markdown().lines())
                .containsSubsequence(
                        "| busiest thread, transactions | % | - | 75.0 (75.0-75.0) | - | <= 10.0 % | no | -/0 | -/0 |",
                        "- tidemark, threads-transactions: `kafka-io-3-1` of broker 2 has 75.0 %."
                                + " Data path of all brokers: 5.00 ms/transaction, 800 transactions/s.",
                        "  - Pool `kafka-io`: 55.6 %; busy threads in a broker: 2; the busiest has 75.0 %.",
                        "  - Lock `a.Pool` in `a.Pool.take`: 1.5 ms of waiting per second.");
        assertThat(JsonReport.of(new JsonObject(), Summary.of(rows, samples), samples))
                .containsIgnoringWhitespaces("\"busiest\":{\"broker\":2,\"name\":\"kafka-io-3-1\",\"percent\":75.0}");
    }

    @Test
    void shouldReadWholeNamesFromTheDumpsOfJava17And21() {
        List<String> dump = List.of(
                "\"data-plane-kafka-request-handler-3\" #61 daemon prio=5 tid=0x00007f01 nid=0x1f runnable  [0x7f]",
                "\tat java.lang.Thread.run(java.base@17/Thread.java:840)",
                "\"GC Thread#0\" os_prio=0 cpu=1.00ms tid=0x00007f02 nid=4711 runnable  ");

        assertThat(ThreadDump.names(dump))
                .containsOnly(entry(31L, "data-plane-kafka-request-handler-3"), entry(4711L, "GC Thread#0"));
    }

    @Test
    void shouldAddUpTheWaitsOfALockByItsInnermostCaller() {
        List<String> profile = List.of(
                "java/lang/Thread.run;a/Log.append;a.Log_[i] 5000000",
                "a/Fetch.run;a/Pool.take;java/util/concurrent/locks/ReentrantLock.lock;a.Sync_[i] 4000000",
                "a/Produce.run;a/Pool.take;java/util/concurrent/locks/ReentrantLock.lock;a.Sync_[i] 2000000");

        assertThat(LockProfile.mostContended(profile, 2))
                .containsExactly(new Lock("a.Sync", "a.Pool.take", 3), new Lock("a.Log", "a.Log.append", 2.5));
    }
}
