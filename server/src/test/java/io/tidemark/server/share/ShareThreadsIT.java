package io.tidemark.server.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.Acquired;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.server.api.SharePort;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members on real threads, while another one appends and runs the timers. */
final class ShareThreadsIT {
    private static final int MEMBERS = 8;
    private static final int BATCHES = 300;
    private static final int RECORDS = BATCHES * 10;
    private static final long SEED = Long.getLong("tidemark.seed", 1);

    // KAFKA-20505: members that joined, released and closed deadlocked the broker.
    @Test
    void shouldFinishEveryRecordOnceWhileMembersComeAndGo() throws Exception {
        drain(SEED);
    }

    @Test
    @Tag("slow")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldDoSoForTenMinutes() throws Exception {
        long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
        for (long seed = SEED; System.nanoTime() - endNs < 0; seed++) {
            drain(seed);
        }
    }

    private static void drain(long seed) throws Exception {
        System.out.println("seed " + seed);
        LeaderRig rig = new LeaderRig();
        rig.settings = new ShareSettings(30_000, 10_000, 100, 0, 0, false, true);
        Set<Long> accepted = ConcurrentHashMap.newKeySet();
        ExecutorService threads = Executors.newFixedThreadPool(MEMBERS);
        try {
            List<Future<Boolean>> members = IntStream.range(0, MEMBERS)
                    .mapToObj(i -> threads.submit(
                            () -> work(rig, rig.worker("w" + i), new Random(seed * MEMBERS + i), accepted)))
                    .toList();
            IntStream.range(0, BATCHES).forEach(i -> rig.first.append(1, 10));
            // The clock stands still, so no timeout hides a lost wake-up.
            await().atMost(Duration.ofSeconds(50))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        rig.pass(accepted.size() < RECORDS ? 0 : 1_000);
                        return members.stream().allMatch(Future::isDone);
                    });
            for (Future<Boolean> member : members) {
                assertThat(member.get()).as("no accepted record came again").isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(rig.first.stored.runs()).isEmpty();
        assertThat(rig.limits.responseBytes().used()).isZero();
    }

    private static boolean work(LeaderRig rig, LeaderRig.Worker worker, Random random, Set<Long> accepted)
            throws Exception {
        boolean isClean = true;
        while (accepted.size() < RECORDS) {
            List<Acquired> ranges = worker.fetch(1 + random.nextInt(20)).result().get().partitions().stream()
                    .flatMap(part -> part.acquired().stream())
                    .toList();
            List<Long> offsets = ranges.stream()
                    .flatMap(range ->
                            LongStream.rangeClosed(range.first(), range.last()).boxed())
                    .toList();
            isClean &= offsets.stream().noneMatch(accepted::contains);
            switch (random.nextInt(6)) {
                case 0 -> worker.close().result().get();
                case 1 -> {
                    rig.api.onClosed(worker.connection);
                    worker.epoch = SharePort.OPEN;
                }
                case 2 -> acknowledge(worker, ranges, Acknowledgement.Type.RELEASE);
                default -> {
                    acknowledge(worker, ranges, Acknowledgement.Type.ACCEPT);
                    accepted.addAll(offsets);
                }
            }
        }
        return isClean;
    }

    private static void acknowledge(LeaderRig.Worker worker, List<Acquired> ranges, Acknowledgement.Type type)
            throws Exception {
        LeaderRig.Reply reply = worker.acknowledge(ranges.stream()
                .map(range -> new Acknowledgement(range.first(), range.last(), type))
                .toArray(Acknowledgement[]::new));
        reply.result().get();
        assertThat(reply.text()).isEqualTo(ranges.isEmpty() ? "" : "p0");
    }
}
