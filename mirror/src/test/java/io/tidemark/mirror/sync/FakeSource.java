package io.tidemark.mirror.sync;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.kafka.wire.messages.DescribeAclsMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One broker that responds to admin calls as Kafka does. */
public final class FakeSource implements Sources {
    public static final int LEADER_EPOCH = 3;

    public final SortedMap<String, Topic> topics = new TreeMap<>();
    public final List<Creation> acls = new ArrayList<>();
    public final List<ConfigResult> brokerSettings = new ArrayList<>();
    public final List<Object> requests = new ArrayList<>();

    /** Replace the usual response, by the class of the request. */
    public final Map<Class<?>, Function<Object, Object>> responders = new HashMap<>();

    public KafkaError aclError = KafkaError.NONE;
    public boolean isDown;

    public static final class Topic {
        public final SortedMap<String, ConfigResult> settings = new TreeMap<>();
        public UUID id = new UUID(7, 7);
        public int partitions;
        public long end;
        public long localStart;
        public int rights = -1;
        public KafkaError settingsError = KafkaError.NONE;
        int leaderEpoch = LEADER_EPOCH;
        int endEpoch = LEADER_EPOCH;

        public Topic set(String key, String value) {
            return with(key, value, 1);
        }

        Topic inherit(String key, String value) {
            return with(key, value, 5);
        }

        Topic with(String key, String value, int origin) {
            settings.put(key, new ConfigResult(key, value, false, origin, false, List.of(), 0, null));
            return this;
        }
    }

    public Topic create(String name, int partitions) {
        Topic topic = new Topic()
                .inherit("cleanup.policy", "delete")
                .inherit("retention.ms", "604800000")
                .inherit("delete.retention.ms", "86400000")
                .inherit("flush.ms", Long.toString(Long.MAX_VALUE))
                .inherit("max.compaction.lag.ms", Long.toString(Long.MAX_VALUE));
        topic.partitions = partitions;
        topics.put(name, topic);
        return topic;
    }

    /** From words such as {@code ALLOW User:app READ TOPIC orders*}. */
    public static Creation binding(String words) {
        String[] word = words.split(" ", -1);
        boolean isPrefix = word[4].length() > 1 && word[4].endsWith("*");
        return new Creation(
                FakeCluster.TYPES.indexOf(word[3]),
                isPrefix ? word[4].substring(0, word[4].length() - 1) : word[4],
                isPrefix ? 4 : 3,
                word[1],
                "*",
                FakeCluster.OPERATIONS.indexOf(word[2]),
                word[0].equals("ALLOW") ? 3 : 2);
    }

    public void grant(String... entries) {
        Stream.of(entries).map(FakeSource::binding).forEach(acls::add);
    }

    @Override
    public CompletableFuture<SourceConnection> connect(String name, Optional<Endpoint> broker, EventLoop loop) {
        return later(loop, () -> new SourceConnection() {
            private boolean isOpen = true;

            @Override
            public int version(Api<?, ?> api) {
                return api.maxVersion();
            }

            @Override
            @SuppressWarnings("unchecked")
            public <Q, R> CompletableFuture<R> call(Api<Q, R> api, int version, Q request, Duration timeout) {
                requests.add(request);
                return later(loop, () -> (R) responders
                                .getOrDefault(request.getClass(), FakeSource.this::respond)
                                .apply(request))
                        .whenComplete((response, failure) -> isOpen &= failure == null);
            }

            @Override
            public boolean isOpen() {
                return isOpen;
            }

            @Override
            public void close() {
                isOpen = false;
            }
        });
    }

    private <T> CompletableFuture<T> later(EventLoop loop, Supplier<T> result) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        loop.schedule(Duration.ofMillis(1), () -> due.complete(null));
        return due.thenApply(now -> {
            if (isDown) {
                throw new SourceException(SourceException.Kind.UNREACHABLE, "the source is down");
            }
            return result.get();
        });
    }

    public Object respond(Object request) {
        if (request instanceof MetadataMessages.Request asked) {
            return metadata(
                    asked.topics() == null
                            ? topics.keySet()
                            : asked.topics().stream()
                                    .map(MetadataMessages.Topic::name)
                                    .toList());
        }
        if (request instanceof DescribeConfigsMessages.Request asked) {
            return new DescribeConfigsMessages.Response(asked.resources().stream()
                    .map(each -> settings(each.resourceName()))
                    .toList());
        }
        if (request instanceof ListOffsetsMessages.Request asked) {
            return new ListOffsetsMessages.Response(
                    asked.topics().stream().map(this::offsets).toList());
        }
        if (request instanceof DescribeAclsMessages.Request) {
            return new DescribeAclsMessages.Response(
                    aclError, null, acls.stream().map(FakeSource::listed).toList());
        }
        throw new SourceException(SourceException.Kind.UNSUPPORTED, "the source has no usable version");
    }

    private static DescribeAclsMessages.Resource listed(Creation acl) {
        return new DescribeAclsMessages.Resource(
                acl.resourceType(),
                acl.resourceName(),
                acl.resourcePatternType(),
                List.of(new DescribeAclsMessages.Acl(
                        acl.principal(), acl.host(), acl.operation(), acl.permissionType())));
    }

    private ListOffsetsMessages.TopicResult offsets(ListOffsetsMessages.Topic asked) {
        Topic topic = topics.get(asked.name());
        return new ListOffsetsMessages.TopicResult(
                asked.name(),
                asked.partitions().stream()
                        .map(each -> new ListOffsetsMessages.PartitionResult(
                                each.partitionIndex(),
                                KafkaError.NONE,
                                -1,
                                each.timestamp() == OffsetQueries.LATEST
                                        ? topic.end
                                        : each.timestamp() == OffsetQueries.EARLIEST ? 0 : topic.localStart,
                                topic.endEpoch))
                        .toList());
    }

    private DescribeConfigsMessages.ResourceResult settings(String name) {
        if (name.equals("1")) {
            return new DescribeConfigsMessages.ResourceResult(KafkaError.NONE, null, 4, name, brokerSettings);
        }
        Topic topic = topics.getOrDefault(name, new Topic());
        return new DescribeConfigsMessages.ResourceResult(
                topic.settingsError, null, 2, name, List.copyOf(topic.settings.values()));
    }

    private MetadataMessages.Response metadata(Collection<String> names) {
        return new MetadataMessages.Response(
                List.of(new MetadataMessages.Broker(1, "localhost", 9092, null)),
                "source",
                1,
                names.stream().map(this::described).toList(),
                0,
                KafkaError.NONE);
    }

    private MetadataMessages.TopicResult described(String name) {
        Topic topic = topics.getOrDefault(name, new Topic());
        return new MetadataMessages.TopicResult(
                topics.containsKey(name) ? KafkaError.NONE : KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                name,
                topic.id,
                false,
                IntStream.range(0, topic.partitions)
                        .mapToObj(number -> new MetadataMessages.PartitionResult(
                                KafkaError.NONE, number, 1, topic.leaderEpoch, List.of(1), List.of(1), List.of()))
                        .toList(),
                topic.rights);
    }
}
