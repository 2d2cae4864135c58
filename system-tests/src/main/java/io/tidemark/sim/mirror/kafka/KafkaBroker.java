package io.tidemark.sim.mirror.kafka;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.model.Endpoint;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.mirror.KafkaNetwork;
import io.tidemark.sim.mirror.KafkaPeer;
import io.tidemark.sim.mirror.Source;
import io.tidemark.sim.plan.MirrorPlan.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A broker of the model. It knows what the cluster does, unless it is stale. */
final class KafkaBroker implements KafkaPeer {
    /** Its id on the network is above those of the mirror's brokers. */
    private static final int FIRST_HOST = 20;

    private static final int PORT = 9092;
    private static final int SET_ON_TOPIC = 1;
    private static final int FIRST_METADATA_WITH_IDS = 10;

    /** By API: the newest version of Kafka 2.4 and of 2.8. */
    private static final List<Versions> VERSIONS = List.of(
            new Versions(FetchMessages.API, 11, 12),
            new Versions(ListOffsetsMessages.API, 5, 6),
            new Versions(MetadataMessages.API, 9, 11),
            new Versions(OffsetForLeaderEpochMessages.API, 3, 4),
            new Versions(DescribeConfigsMessages.API, 2, 4),
            new Versions(FindCoordinatorMessages.API, 3, 3),
            new Versions(ListGroupsMessages.API, 3, 4),
            new Versions(DescribeGroupsMessages.API, 5, 5),
            new Versions(OffsetFetchMessages.API, 6, 7));

    private final int brokerId;
    private final KafkaModel cluster;
    private final SimWorld world;
    private @Nullable Running running;
    private @Nullable Frozen stale;
    private int lives;

    private record Versions(Api<?, ?> api, int of24, int of28) {}

    private record Running(ProcessThreads threads, KafkaFetches fetches) {}

    private record Frozen(@Nullable KafkaTopic topic) {}

    KafkaBroker(int brokerId, KafkaModel cluster, SimWorld world) {
        this.brokerId = brokerId;
        this.cluster = cluster;
        this.world = world;
    }

    int brokerId() {
        return brokerId;
    }

    void start() {
        if (running == null) {
            ProcessThreads threads = new ProcessThreads(world, id(), "kafka/" + brokerId + "/" + ++lives);
            running = new Running(threads, new KafkaFetches(this, threads));
        }
    }

    void crash(KafkaNetwork network) {
        if (running != null) {
            running.threads.die();
            network.processEnded(running.threads);
            running = null;
        }
    }

    /** It goes on with what it knows now, or learns what has happened. */
    void setStale(boolean isStale) {
        KafkaTopic known = topic(Source.TOPIC);
        stale = isStale ? new Frozen(known == null ? null : known.frozen()) : null;
    }

    /** Whether the cluster counts on it. */
    boolean isMember() {
        return running != null && stale == null;
    }

    void wake() {
        if (running != null) {
            running.fetches.wake();
        }
    }

    @Nullable
    KafkaTopic topic(String name) {
        return !name.equals(Source.TOPIC) ? null : stale == null ? cluster.topic() : stale.topic;
    }

    boolean withholdsFetch() {
        return cluster.withholdsFetch();
    }

    boolean forgetsEpochs() {
        return cluster.origin() == Origin.KAFKA_2_8;
    }

    /** NONE if it leads the partition in that epoch, which may be -1. */
    KafkaError refusal(@Nullable KafkaTopic topic, int partition, int currentEpoch) {
        if (topic == null || partition >= topic.logs().size()) {
            return KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
        }
        KafkaLog log = topic.logs().get(partition);
        if (currentEpoch >= 0 && currentEpoch != log.epoch()) {
            return currentEpoch < log.epoch() ? KafkaError.FENCED_LEADER_EPOCH : KafkaError.UNKNOWN_LEADER_EPOCH;
        }
        return log.leader() == brokerId ? KafkaError.NONE : KafkaError.NOT_LEADER_OR_FOLLOWER;
    }

    @Override
    public int id() {
        return FIRST_HOST + brokerId;
    }

    @Override
    public @Nullable ProcessThreads threads() {
        return running == null ? null : running.threads;
    }

    @Override
    public Endpoint endpoint() {
        return new Endpoint("kafka-" + brokerId, PORT);
    }

    @Override
    public int version(Api<?, ?> api) {
        return VERSIONS.stream()
                .filter(each -> each.api.key() == api.key())
                .mapToInt(each -> switch (cluster.origin()) {
                    case KAFKA_2_4 -> each.of24;
                    case KAFKA_2_8 -> each.of28;
                    default -> api.maxVersion();
                })
                .findFirst()
                .orElse(-1);
    }

    @Override
    @SuppressWarnings("unchecked") // The type of the request decides that of the response.
    public <Q, R> void serve(
            Api<Q, R> api, int version, Q request, ConnectionState connection, Consumer<@Nullable R> reply) {
        if (request instanceof FetchMessages.Request fetch) {
            cluster.fetched(fetch);
            Objects.requireNonNull(running).fetches.fetch(fetch, version, response -> reply.accept((R) response));
        } else {
            reply.accept((R) respond(request, version));
        }
    }

    private Object respond(Object request, int version) {
        if (request instanceof MetadataMessages.Request metadata) {
            return metadata(metadata, version);
        }
        if (request instanceof ListOffsetsMessages.Request list) {
            return new ListOffsetsMessages.Response(list.topics().stream()
                    .map(topic -> new ListOffsetsMessages.TopicResult(
                            topic.name(),
                            topic.partitions().stream()
                                    .map(each -> offset(topic(topic.name()), each, list.isolationLevel()))
                                    .toList()))
                    .toList());
        }
        if (request instanceof OffsetForLeaderEpochMessages.Request ends) {
            return new OffsetForLeaderEpochMessages.Response(ends.topics().stream()
                    .map(topic -> new OffsetForLeaderEpochMessages.TopicResult(
                            topic.topic(),
                            topic.partitions().stream()
                                    .map(each -> epochEnd(topic(topic.topic()), each))
                                    .toList()))
                    .toList());
        }
        if (request instanceof DescribeConfigsMessages.Request configs) {
            return new DescribeConfigsMessages.Response(
                    configs.resources().stream().map(this::configs).toList());
        }
        return new KafkaGroups(cluster, this).respond(request, version);
    }

    private DescribeConfigsMessages.ResourceResult configs(DescribeConfigsMessages.Resource asked) {
        KafkaTopic topic = topic(asked.resourceName());
        SortedMap<String, String> values = new TreeMap<>();
        KafkaError error =
                cluster.describedPolicy().isEmpty() ? KafkaError.TOPIC_AUTHORIZATION_FAILED : KafkaError.NONE;
        if (topic != null && error == KafkaError.NONE) {
            values.put("cleanup.policy", cluster.describedPolicy().orElseThrow());
            values.putAll(topic.configs());
        }
        return new DescribeConfigsMessages.ResourceResult(
                topic == null ? KafkaError.UNKNOWN_TOPIC_OR_PARTITION : error,
                null,
                asked.resourceType(),
                asked.resourceName(),
                values.entrySet().stream()
                        .map(each -> new DescribeConfigsMessages.ConfigResult(
                                each.getKey(), each.getValue(), false, SET_ON_TOPIC, false, List.of(), 0, null))
                        .toList());
    }

    private MetadataMessages.Response metadata(MetadataMessages.Request request, int version) {
        List<MetadataMessages.Topic> asked = request.topics();
        Stream<String> names = asked == null
                ? Stream.of(Source.TOPIC).filter(name -> topic(name) != null)
                : asked.stream().map(each -> String.valueOf(each.name()));
        return new MetadataMessages.Response(
                cluster.brokers().stream()
                        .filter(broker -> broker.isMember() || broker.brokerId == brokerId)
                        .map(broker -> new MetadataMessages.Broker(
                                broker.brokerId, broker.endpoint().host(), PORT, null))
                        .toList(),
                cluster.clusterId(),
                brokerId,
                names.map(name -> describe(name, version)).toList(),
                Absent.AUTHORIZED_OPERATIONS,
                KafkaError.NONE);
    }

    private MetadataMessages.TopicResult describe(String name, int version) {
        KafkaTopic topic = topic(name);
        List<MetadataMessages.PartitionResult> partitions = new ArrayList<>();
        for (KafkaLog log : topic == null ? List.<KafkaLog>of() : topic.logs()) {
            List<Integer> replicas = List.of(log.leader());
            partitions.add(new MetadataMessages.PartitionResult(
                    KafkaError.NONE, partitions.size(), log.leader(), log.epoch(), replicas, replicas, List.of()));
        }
        return new MetadataMessages.TopicResult(
                topic == null ? KafkaError.UNKNOWN_TOPIC_OR_PARTITION : KafkaError.NONE,
                name,
                topic == null || version < FIRST_METADATA_WITH_IDS ? Absent.TOPIC_ID : topic.id(),
                false,
                partitions,
                Absent.AUTHORIZED_OPERATIONS);
    }

    private ListOffsetsMessages.PartitionResult offset(
            @Nullable KafkaTopic topic, ListOffsetsMessages.Partition asked, int isolation) {
        int partition = asked.partitionIndex();
        KafkaError error = refusal(topic, partition, asked.currentLeaderEpoch());
        if (topic == null || error != KafkaError.NONE || cluster.withholdsOffsets()) {
            return new ListOffsetsMessages.PartitionResult(partition, error, -1, -1, -1);
        }
        KafkaLog log = topic.logs().get(partition);
        if (asked.timestamp() == OffsetQueries.EARLIEST && partition == 0 && cluster.withholdsStart()) {
            return new ListOffsetsMessages.PartitionResult(partition, KafkaError.OFFSET_NOT_AVAILABLE, -1, -1, -1);
        }
        if (asked.timestamp() == OffsetQueries.EARLIEST) {
            return new ListOffsetsMessages.PartitionResult(
                    partition, error, -1, log.startOffset(), log.epochAt(log.startOffset()));
        }
        long end = isolation == 0 ? log.highWatermark() : log.lastStableOffset();
        return log.knowsItsEnd()
                ? new ListOffsetsMessages.PartitionResult(partition, error, -1, end, log.epoch())
                : new ListOffsetsMessages.PartitionResult(partition, KafkaError.OFFSET_NOT_AVAILABLE, -1, -1, -1);
    }

    private OffsetForLeaderEpochMessages.PartitionResult epochEnd(
            @Nullable KafkaTopic topic, OffsetForLeaderEpochMessages.Partition asked) {
        KafkaError error = refusal(topic, asked.partition(), asked.currentLeaderEpoch());
        KafkaLog.EpochEnd end = topic == null || error != KafkaError.NONE
                ? new KafkaLog.EpochEnd(-1, -1)
                : topic.logs().get(asked.partition()).endOf(asked.leaderEpoch());
        return new OffsetForLeaderEpochMessages.PartitionResult(error, asked.partition(), end.epoch(), end.offset());
    }
}
