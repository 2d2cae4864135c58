package io.tidemark.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.produce.Produce;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Idempotent Kafka producers that no log knows continue at any sequence, while leaders move and brokers crash. */
final class UnknownProducerSimTest {
    private static final int PRODUCERS = 60;
    private static final int IN_FLIGHT = 5;
    private static final int FIRST_CLIENT = 500;
    private static final int TIMEOUT_MS = 500;
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    // Fails if: RefusedBatches.isOvertaking is always false, or always true
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldWriteEachProducersBatchesOnceAndInOrder(long seed) {
        SimWorld world = new SimWorld(seed, Trace.lastLines(40));
        SimCluster cluster = new SimCluster(
                world, 3, SimSettings.of(TruncationMode.LEADER_EPOCH).withDetection(Detection.FAST));
        cluster.brokerIds().forEach(cluster::start);
        cluster.run(Duration.ofSeconds(2));
        cluster.createTopic(2);
        cluster.await("all follow", cluster::allCaughtUp, PATIENCE);
        SeededRandomness random = world.fork("faults");

        List<Producer> producers = new ArrayList<>();
        for (int i = 0; i < PRODUCERS; i++) {
            Producer producer = new Producer(cluster, FIRST_CLIENT + i);
            producers.add(producer);
            producer.sendUnacknowledged();
            cluster.run(Duration.ofMillis(random.nextInt(30)));
            strike(cluster, random);
        }
        cluster.healAndStart(PATIENCE);
        cluster.await("all batches are acknowledged", () -> producers.stream().allMatch(Producer::isDone), PATIENCE);
        cluster.healAndVerify(PATIENCE);

        assertThat(producers)
                .allSatisfy(producer ->
                        assertThat(List.copyOf(producer.offsets.values())).isSorted());
        assertThat(cluster.partitionOf(1).orElseThrow().log().end().offset()).isEqualTo(PRODUCERS * IN_FLIGHT);
        assertThat(producers).as("some batch overtook a refused one").anyMatch(producer -> producer.wasDelayed);
    }

    private static void strike(SimCluster cluster, SeededRandomness random) {
        int broker = random.pick(cluster.brokerIds());
        if (!cluster.isRunning(broker)) {
            cluster.start(broker);
        } else if (random.oneIn(20) && cluster.brokerIds().stream().allMatch(cluster::isRunning)) {
            cluster.crash(broker);
        } else {
            cluster.transferLeader(broker);
        }
    }

    /** As librdkafka: it waits for all responses, sends what failed again in order, and dies of a sequence error for its first batch. */
    private static final class Producer {
        private final SimCluster cluster;
        private final int id;
        private final ProcessThreads threads;
        private final SeededRandomness random;
        private final int firstSequence;

        /** Of the acknowledged batches, by sequence. */
        private final SortedMap<Integer, Long> offsets = new TreeMap<>();

        private int inFlight;
        private boolean wasDelayed;

        Producer(SimCluster cluster, int id) {
            this.cluster = cluster;
            this.id = id;
            this.threads = new ProcessThreads(cluster.world(), id, "producer/" + id);
            this.random = cluster.world().fork("sequences/" + id);
            this.firstSequence = random.nextInt(1_000);
        }

        boolean isDone() {
            return offsets.size() == IN_FLIGHT;
        }

        /** Its metadata may be older or newer than the broker's. */
        void sendUnacknowledged() {
            int any = random.pick(cluster.brokerIds());
            Connection connection = new Connection(
                    cluster.machine(random.oneIn(2) ? any : cluster.leader().orElse(any)));
            List<Integer> sequences = IntStream.range(firstSequence, firstSequence + IN_FLIGHT)
                    .filter(sequence -> !offsets.containsKey(sequence))
                    .boxed()
                    .toList();
            inFlight = sequences.size();
            Duration delay = Duration.ZERO;
            for (int sequence : sequences) {
                boolean isFirst = sequence == sequences.get(0);
                var unused = threads.schedule(
                        delay, () -> connection.send(sequence, result -> onResponse(sequence, isFirst, result)));
                delay = delay.plusMillis(1L + random.nextInt(20));
            }
        }

        private void onResponse(int sequence, boolean isFirst, Produce.@Nullable Result result) {
            ErrorCode error = result == null ? ErrorCode.REQUEST_TIMED_OUT : result.error();
            boolean isBehindFailure = error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && !isFirst;
            assertThat(error == ErrorCode.NONE || error.isRetriable() || isBehindFailure)
                    .as("producer %d survives %s at sequence %d", id, error, sequence)
                    .isTrue();
            if (result != null && error == ErrorCode.NONE) {
                offsets.put(sequence, result.baseOffset());
            }
            wasDelayed |= result != null && result.message().contains("an earlier batch may be missing");
            if (--inFlight == 0 && !isDone()) {
                var unused = threads.schedule(Duration.ofMillis(random.nextInt(100)), this::sendUnacknowledged);
            }
        }

        /** As over TCP, a request reaches only the process that has read all earlier ones. */
        private final class Connection {
            private final SimHost host;
            private final @Nullable SimProcess process;
            private final SimStream stream;
            private int sent;
            private int served;

            Connection(SimHost host) {
                this.host = host;
                this.process = host.process();
                this.stream = cluster.network().open(MessageKind.PRODUCE, threads, host);
            }

            void send(int sequence, Consumer<Produce.@Nullable Result> callback) {
                int number = sent++;
                stream.<Produce.Result>call(
                        Duration.ofMillis(2 * TIMEOUT_MS),
                        reply -> {
                            if (number == served
                                    && host.running().equals(process)
                                    && host.running().servesClients()) {
                                served++;
                                serve(sequence, reply);
                            } else {
                                reply.accept(null);
                            }
                        },
                        callback);
            }

            private void serve(int sequence, Consumer<Produce.@Nullable Result> reply) {
                String value = id + "/" + sequence;
                RecordBatchBuilder batch = new RecordBatchBuilder(Codec.NONE, 1_024, 1_024);
                batch.tryAppend(threads.clock().wallMs(), null, ByteBuffer.wrap(value.getBytes(UTF_8)), List.of());
                Produce.Part part = new Produce.Part(
                        SimCluster.PARTITION, -1, batch.build(new ProducerStamp(id, (short) 0, sequence)));
                Produce.Request request =
                        new Produce.Request(Acks.ALL, TIMEOUT_MS, List.of(part), Produce.Origin.KAFKA);
                var unused = host.running().broker().transactions().produce(request, results -> {
                    Produce.Result result = results.get(0);
                    if (result.error() == ErrorCode.NONE) {
                        cluster.acknowledging(host.id(), SimCluster.PARTITION, result.baseOffset(), value);
                    }
                    reply.accept(result);
                });
            }
        }
    }
}
