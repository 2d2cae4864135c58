package io.tidemark.mirror.groups;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.ShareGroupDescribeMessages;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** One broker of Kafka with groups, as 4.x or as 2.4. */
final class GroupSource implements Sources {
    static final int EPOCH = 3;

    final SortedMap<String, Group> groups = new TreeMap<>();
    UUID topicId = new UUID(7, 7);
    boolean isOld;
    boolean isDown;
    boolean isSilent;
    int requests;
    KafkaError queueError = KafkaError.NONE;
    KafkaError startsError = KafkaError.NONE;
    KafkaError startError = KafkaError.NONE;
    UnaryOperator<Object> tamper = response -> response;

    static final class Group {
        final SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        String type = "classic";
        String state = "Empty";
        boolean isUnstable;
    }

    Group group(String name) {
        return groups.computeIfAbsent(name, first -> new Group());
    }

    @Override
    public CompletableFuture<SourceConnection> connect(String name, Optional<Endpoint> broker, EventLoop loop) {
        return later(loop, () -> new SourceConnection() {
            private boolean isOpen = true;

            @Override
            public int version(Api<?, ?> api) {
                if (isOld
                        && (api.equals(ConsumerGroupDescribeMessages.API)
                                || api.equals(ShareGroupDescribeMessages.API))) {
                    return -1;
                }
                return isOld && api.equals(OffsetFetchMessages.API) ? 6 : api.maxVersion();
            }

            @Override
            @SuppressWarnings("unchecked")
            public <Q, R> CompletableFuture<R> call(Api<Q, R> api, int version, Q request, Duration timeout) {
                requests++;
                return later(loop, () ->
                        (R) tamper.apply(respondAboutQueues(request).orElseGet(() -> respond(request, version))));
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

    private <T> CompletableFuture<T> later(EventLoop loop, Supplier<T> value) {
        CompletableFuture<T> future = new CompletableFuture<>();
        loop.execute(() -> {
            if (isDown) {
                future.completeExceptionally(new SourceException(SourceException.Kind.UNREACHABLE, "it is down"));
            } else if (!isSilent) {
                future.complete(value.get());
            }
        });
        return future;
    }

    private Object respond(Object request, int version) {
        if (request instanceof MetadataMessages.Request asked) {
            return new MetadataMessages.Response(
                    List.of(new MetadataMessages.Broker(1, "kafka", 9092, null)),
                    "source",
                    1,
                    asked.topics().stream()
                            .map(topic -> new MetadataMessages.TopicResult(
                                    KafkaError.NONE, topic.name(), topicId, false, List.of(), 0))
                            .toList(),
                    0,
                    KafkaError.NONE);
        } else if (request instanceof ListGroupsMessages.Request) {
            return new ListGroupsMessages.Response(
                    KafkaError.NONE,
                    groups.keySet().stream()
                            .map(name -> new ListGroupsMessages.Group(
                                    name, "consumer", isOld ? "" : group(name).state, isOld ? "" : group(name).type))
                            .toList());
        } else if (request instanceof FindCoordinatorMessages.Request) {
            return new FindCoordinatorMessages.Response(
                    List.of(new FindCoordinatorMessages.Coordinator("", 1, "kafka", 9092, KafkaError.NONE, null)));
        } else if (request instanceof DescribeGroupsMessages.Request asked) {
            String name = asked.groups().get(0);
            return new DescribeGroupsMessages.Response(List.of(new DescribeGroupsMessages.Group(
                    isOld ? KafkaError.NONE : errorOf(name, "classic"),
                    null,
                    name,
                    stateOf(name, "classic"),
                    "",
                    "",
                    List.of(),
                    0)));
        } else if (request instanceof ConsumerGroupDescribeMessages.Request asked) {
            String name = asked.groupIds().get(0);
            return new ConsumerGroupDescribeMessages.Response(List.of(new ConsumerGroupDescribeMessages.Group(
                    errorOf(name, "consumer"), null, name, stateOf(name, "consumer"), 0, 0, "", List.of(), 0)));
        }
        OffsetFetchMessages.Request asked = (OffsetFetchMessages.Request) request;
        if (version >= OffsetFetchMessages.FIRST_VERSION_WITH_IDS
                || (isOld && asked.groups().size() != 1)) {
            throw new AssertionError("OffsetFetch " + version + " of " + asked.groups());
        }
        return new OffsetFetchMessages.Response(asked.groups().stream()
                .map(each -> offsets(each.groupId(), asked.requireStable()))
                .toList());
    }

    private Optional<Object> respondAboutQueues(Object request) {
        if (request instanceof ShareGroupDescribeMessages.Request asked) {
            String name = asked.groupIds().get(0);
            KafkaError error = queueError == KafkaError.NONE ? errorOf(name, "share") : queueError;
            return Optional.of(new ShareGroupDescribeMessages.Response(List.of(new ShareGroupDescribeMessages.Group(
                    error, null, name, stateOf(name, "share"), 0, 0, "", List.of(), 0))));
        } else if (request instanceof DescribeShareGroupOffsetsMessages.Request asked) {
            return Optional.of(new DescribeShareGroupOffsetsMessages.Response(
                    asked.groups().stream().map(each -> starts(each.groupId())).toList()));
        }
        return Optional.empty();
    }

    private DescribeShareGroupOffsetsMessages.GroupResult starts(String name) {
        return new DescribeShareGroupOffsetsMessages.GroupResult(
                name,
                group(name).offsets.entrySet().stream()
                        .map(each -> new DescribeShareGroupOffsetsMessages.TopicResult(
                                each.getKey().topic(),
                                topicId,
                                List.of(new DescribeShareGroupOffsetsMessages.PartitionResult(
                                        each.getKey().partition(), each.getValue(), EPOCH, -1, startError, null))))
                        .toList(),
                startsError,
                null);
    }

    private String stateOf(String name, String type) {
        return groups.containsKey(name) && group(name).type.equals(type) ? group(name).state : "Dead";
    }

    private KafkaError errorOf(String name, String type) {
        return stateOf(name, type).equals("Dead") ? KafkaError.GROUP_ID_NOT_FOUND : KafkaError.NONE;
    }

    private OffsetFetchMessages.GroupResult offsets(String name, boolean requireStable) {
        Group group = groups.getOrDefault(name, new Group());
        KafkaError error = group.isUnstable && requireStable ? KafkaError.UNSTABLE_OFFSET_COMMIT : KafkaError.NONE;
        return new OffsetFetchMessages.GroupResult(
                isOld ? "" : name,
                group.offsets.entrySet().stream()
                        .filter(each -> !group.type.equals("share"))
                        .map(each -> new OffsetFetchMessages.TopicResult(
                                each.getKey().topic(),
                                topicId,
                                List.of(new OffsetFetchMessages.PartitionResult(
                                        each.getKey().partition(), each.getValue(), EPOCH, "m", error))))
                        .toList(),
                KafkaError.NONE);
    }
}
