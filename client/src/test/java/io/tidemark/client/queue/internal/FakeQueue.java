package io.tidemark.client.queue.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.client.net.internal.QueueLane;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.Ack;
import io.tidemark.client.net.internal.QueueWire.AckType;
import io.tidemark.client.net.internal.QueueWire.Partition;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.runtime.Cancellable;
import io.tidemark.wire.v1.QueueHeartbeatRequest;
import io.tidemark.wire.v1.QueueHeartbeatResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Brokers 1 to 3 with one topic, whose partition N is led by broker N + 1 at first. Its state outlasts every change of leader. */
final class FakeQueue implements ClientTransport {
    static final String TOPIC = "jobs";

    final int[] leaders = {1, 2, 3};
    final Set<Integer> dead = new TreeSet<>();
    final Set<Integer> frozen = new TreeSet<>();

    /** As {@code partition:offset}. */
    final Set<String> held = new TreeSet<>();

    /** Of all acknowledgements so far. */
    final List<Integer> batchEpochs = new ArrayList<>();

    /** The acknowledgements that were applied, as {@code TYPE partition:first-last at broker}. */
    final List<String> applied = new ArrayList<>();

    final List<Lane> lanes = new ArrayList<>();
    final List<Integer> heartbeats = new ArrayList<>();
    ErrorCode heartbeatError = ErrorCode.NONE;
    boolean allowsRenewal = true;
    boolean losesNextResponse;
    String topicId = "id";
    int deliveries = 1;
    int throttleMs;
    int requests;

    private final ManualLoop loop;
    private final List<QueueWire.Part> available = new ArrayList<>();
    private final Set<String> finished = new TreeSet<>();

    FakeQueue(ManualLoop loop) {
        this.loop = loop;
    }

    static Endpoint address(int broker) {
        return new Endpoint("broker", broker);
    }

    /** Makes records of 100 bytes available, which one fetch takes whatever its limit. Their batch has one more on each side. */
    ByteBuffer offer(int partition, int first, int last) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 16, 1 << 16);
        for (int offset = first - 1; offset <= last + 1; offset++) {
            builder.tryAppend(1, null, ByteBuffer.allocate(100), List.of());
        }
        ByteBuffer batch = builder.build(ProducerStamp.NONE);
        RecordBatch.at(batch, 0).assign(first - 1L, 1);
        offer(partition, batch, new QueueWire.Range(first, last, deliveries));
        return batch;
    }

    void offer(int partition, ByteBuffer batch, QueueWire.Range range) {
        available.add(new QueueWire.Part(
                new Partition(topicId, partition), ErrorCode.NONE, "", ErrorCode.NONE, batch, List.of(range)));
        lanes.stream().filter(lane -> lane.broker == leaders[partition]).forEach(Lane::endWait);
    }

    List<Integer> waiting() {
        return lanes.stream()
                .filter(lane -> lane.waiting != null)
                .map(lane -> lane.broker)
                .toList();
    }

    @Override
    public BrokerConnection connect(Endpoint broker) {
        return new Connection(broker.port());
    }

    @Override
    public void close() {}

    private <T> boolean responds(int broker, Consumer<Reply<T>> callback) {
        if (dead.contains(broker)) {
            callback.accept(Reply.failed(ErrorCode.BROKER_NOT_AVAILABLE, "refused"));
        }
        return !dead.contains(broker) && !frozen.contains(broker);
    }

    private static List<String> keys(Partition partition, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(offset -> partition.number() + ":" + offset)
                .toList();
    }

    final class Lane implements QueueLane {
        private final int broker;
        private final Set<Partition> partitions = new TreeSet<>();
        private Runnable waiting;
        private Cancellable timer = () -> {};

        Lane(int broker) {
            this.broker = broker;
        }

        @Override
        public void exchange(QueueWire.Call call, Consumer<Reply<QueueWire.Result>> callback) {
            assertThat(waiting).as("one request at a time").isNull();
            requests++;
            if (!responds(broker, callback)) {
                return;
            }
            QueueWire.Fetch fetch = call.fetch();
            if (fetch != null) {
                partitions.addAll(fetch.added());
                fetch.forgotten().forEach(partitions::remove);
            }
            waiting = () -> callback.accept(serve(call));
            if (fetch != null && fetch.maxWaitMs() > 0 && next().isEmpty()) {
                timer = loop.schedule(Duration.ofMillis(fetch.maxWaitMs()), this::endWait);
            } else {
                endWait();
            }
        }

        private Optional<QueueWire.Part> next() {
            return available.stream()
                    .filter(part -> partitions.contains(part.partition())
                            && leaders[part.partition().number()] == broker)
                    .findFirst();
        }

        private Reply<QueueWire.Result> serve(QueueWire.Call call) {
            Map<Partition, QueueWire.Part> parts = new TreeMap<>();
            call.acks().forEach(ack -> batchEpochs.add(ack.batchEpoch()));
            call.acks().stream()
                    .collect(Collectors.groupingBy(Ack::partition))
                    .forEach((id, acks) -> parts.put(
                            id,
                            new QueueWire.Part(
                                    id, ErrorCode.NONE, "", apply(id, acks), ByteBuffer.allocate(0), List.of())));
            if (call.fetch() != null && call.fetch().maxRecords() > 0) {
                next().ifPresent(part -> {
                    available.remove(part);
                    Partition id = part.partition();
                    part.acquired().forEach(range -> held.addAll(keys(id, range.first(), range.last())));
                    ErrorCode ackError = parts.getOrDefault(id, part).ackError();
                    parts.put(
                            id, new QueueWire.Part(id, ErrorCode.NONE, "", ackError, part.batches(), part.acquired()));
                });
            }
            if (losesNextResponse) {
                losesNextResponse = false;
                return Reply.failed(ErrorCode.REQUEST_TIMED_OUT, "reset");
            }
            return Reply.of(new QueueWire.Result(30_000, throttleMs, List.copyOf(parts.values())));
        }

        private ErrorCode apply(Partition id, List<Ack> acks) {
            if (leaders[id.number()] != broker) {
                return ErrorCode.NOT_LEADER_OR_FOLLOWER;
            }
            for (Ack ack : acks) {
                if ((ack.type() == AckType.RENEW && !allowsRenewal)
                        || !keys(id, ack.first(), ack.last()).stream()
                                .allMatch(key -> held.contains(key) || finished.contains(key))) {
                    return ErrorCode.INVALID_RECORD_STATE;
                }
            }
            for (Ack ack : acks) {
                applied.add(ack.type() + " " + id.number() + ":" + ack.first() + "-" + ack.last() + " at " + broker);
                if (ack.type() != AckType.RENEW) {
                    keys(id, ack.first(), ack.last()).forEach(held::remove);
                }
                if (ack.type() == AckType.ACCEPT) {
                    finished.addAll(keys(id, ack.first(), ack.last()));
                }
            }
            return ErrorCode.NONE;
        }

        @Override
        public void endWait() {
            Runnable response = waiting;
            waiting = null;
            timer.cancel();
            if (response != null && !frozen.contains(broker)) {
                response.run();
            }
        }

        @Override
        public void close() {
            timer.cancel();
            lanes.remove(this);
        }
    }

    private final class Connection implements BrokerConnection {
        private final int broker;

        Connection(int broker) {
            this.broker = broker;
        }

        @Override
        public QueueLane openQueue() {
            Lane lane = new Lane(broker);
            lanes.add(lane);
            return lane;
        }

        @Override
        public void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> callback) {
            SortedMap<Integer, Metadata.Broker> brokers = new TreeMap<>();
            SortedMap<Integer, Metadata.Partition> partitions = new TreeMap<>();
            List<Integer> all = List.of(1, 2, 3);
            for (int id : all) {
                brokers.put(id, new Metadata.Broker(id, address(id), null, ""));
                partitions.put(
                        id - 1,
                        new Metadata.Partition(id - 1, leaders[id - 1], 1, 1, all, all, all, 2, List.of(), List.of()));
            }
            var topic = new Metadata.Topic(TOPIC, ErrorCode.NONE, topicId, new TreeMap<>(), partitions);
            if (responds(broker, callback)) {
                callback.accept(
                        Reply.of(new Metadata("c", 3, 1, broker, brokers, new TreeMap<>(Map.of(TOPIC, topic)))));
            }
        }

        /** Broker 1 is the coordinator, for good. */
        @Override
        @SuppressWarnings("unchecked")
        public <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> callback) {
            if (!responds(broker, callback)) {
                return;
            }
            if (request.message() instanceof QueueHeartbeatRequest heartbeat) {
                heartbeats.add(heartbeat.getMemberEpoch());
                var response = QueueHeartbeatResponse.newBuilder()
                        .setError(io.tidemark.wire.v1.ErrorCode.valueOf("ERROR_CODE_" + heartbeatError))
                        .setMemberEpoch(7)
                        .setHeartbeatIntervalMs(5_000);
                response.getAssignmentBuilder()
                        .addTopicsBuilder()
                        .setTopicId(topicId)
                        .addAllPartitions(List.of(0, 1, 2));
                heartbeatError = ErrorCode.NONE;
                callback.accept(request.reply((A) response.build(), "1"));
            } else {
                callback.accept((Reply<T>) Reply.of(1));
            }
        }

        @Override
        public void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> callback) {
            throw new AssertionError();
        }

        @Override
        public FetchLane openFetches() {
            throw new AssertionError();
        }

        @Override
        public void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> callback) {
            throw new AssertionError();
        }

        @Override
        public Cancellable listOffsets(
                List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> callback) {
            throw new AssertionError();
        }

        @Override
        public void reconnect() {}

        @Override
        public void close() {}
    }
}
