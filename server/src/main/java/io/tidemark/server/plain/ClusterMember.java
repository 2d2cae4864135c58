package io.tidemark.server.plain;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.AssignedStream;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.group.GroupMember;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.grpc.plain.GroupPort;
import io.tidemark.server.grpc.plain.Plain;
import io.tidemark.server.grpc.plain.SubscribePort;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** The client's group member and a stream of its partitions, for one caller. Lives on the plain API's loop. */
final class ClusterMember implements GroupPort.Member, SubscribePort.Reading {
    private static final Duration JOIN_CHECK_PERIOD = Duration.ofSeconds(1);

    /** Beyond the wait for acks: a commit that is under way, the last one, and the heartbeat that confirms. */
    private static final Duration REVOKE_MARGIN = GroupMember.COMMIT_TIMEOUT.multipliedBy(3);

    private final Plain.GroupSelection selection;
    private final EventLoop loop;
    private final SubscribePort.Listener records;
    private final GroupPort.Events events;
    private final AssignedStream stream;
    private final GroupMember member;

    private Cancellable joining = () -> {};
    private boolean closed;

    ClusterMember(
            Plain.GroupSelection selection,
            ClusterClient cluster,
            GroupCalls calls,
            ToLongFunction<LogRecord> weigher,
            SubscribePort.Listener records,
            GroupPort.Events events) {
        this.selection = selection;
        this.loop = cluster.loop();
        this.records = records;
        this.events = events;
        this.stream = new AssignedStream(
                selection.topics(),
                selection.isolation(),
                cluster,
                weigher,
                new ClusterReader.Told("", this::topicId, cluster, records));
        Duration rebalanceTimeout = selection.timeouts().revoke().plus(REVOKE_MARGIN);
        this.member = new GroupMember(
                new GroupMember.Settings(
                        selection.group(), selection.clientId(), Optional.empty(), rebalanceTimeout, ""),
                calls,
                new Owner());
    }

    private String topicId(String topic) {
        return stream.topicId(topic);
    }

    /** The topics are looked up first, so that a wrong name does not disturb the group. */
    @Override
    public void start() {
        stream.start(() -> {
            if (selection.previousMemberId().isEmpty()) {
                join();
            } else {
                joining = member.remove(selection.previousMemberId(), this::join);
            }
        });
    }

    private void join() {
        joining = loop.scheduleEvery(JOIN_CHECK_PERIOD, this::failIfUnableToJoin);
        member.subscribe(selection.topics());
        events.onAssigned(new TreeSet<>(), new TreeMap<>());
    }

    /** The member would retry for ever, and the caller would not learn why nothing comes. */
    private void failIfUnableToJoin() {
        if (member.epoch() == 0 && !member.lastProblem().isEmpty()) {
            fail(ErrorCode.COORDINATOR_NOT_AVAILABLE, "cannot join the group: " + member.lastProblem());
        }
    }

    @Override
    public void demand(long bytes) {
        stream.demand(bytes);
    }

    @Override
    public long heldBytes() {
        return stream.heldBytes();
    }

    @Override
    public void close() {
        closed = true;
        joining.cancel();
        stream.close();
    }

    @Override
    public String id() {
        return member.memberId();
    }

    @Override
    public void locate(TopicPartition partition, LongConsumer offset) {
        stream.locate(partition, ClusterReader.start(selection.otherwise()), offset);
    }

    @Override
    public void read(SortedMap<TopicPartition, Long> starts) {
        stream.add(starts);
    }

    @Override
    public void stopReading(SortedSet<TopicPartition> partitions) {
        stream.remove(partitions);
    }

    @Override
    public void commit(SortedMap<TopicPartition, Long> offsets, Consumer<Optional<Plain.Failure>> done) {
        SortedMap<TopicPartition, CommittedOffset> commit = new TreeMap<>();
        offsets.forEach((partition, offset) ->
                commit.put(partition, CommittedOffset.of(topicId(partition.topic()), offset, -1)));
        member.commit(
                commit,
                reply -> done.accept(
                        reply instanceof Reply.Failure<?> failure
                                ? Optional.of(
                                        Plain.Failure.read(failure.error(), "a commit failed: " + failure.message()))
                                : Optional.empty()));
    }

    @Override
    public void leave(Runnable done) {
        member.leave(done);
    }

    private void fail(ErrorCode error, String why) {
        if (!closed) {
            records.onFailure(Plain.Failure.read(error, why));
        }
    }

    private final class Owner implements GroupMember.Owner {
        @Override
        public void assigned(SortedMap<TopicPartition, GroupMember.Assigned> partitions) {
            SortedMap<TopicPartition, Long> committed = new TreeMap<>();
            partitions.forEach((partition, assigned) -> {
                if (!assigned.topicId().equals(topicId(partition.topic()))) {
                    fail(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            "topic " + partition.topic() + " was deleted and created again");
                }
                assigned.committed().ifPresent(offset -> committed.put(partition, offset.offset()));
            });
            if (!closed) {
                events.onAssigned(new TreeSet<>(partitions.keySet()), committed);
            }
        }

        @Override
        public void revoke(SortedSet<TopicPartition> partitions, Runnable done) {
            if (!closed) {
                events.onRevoke(partitions, done);
            }
        }

        @Override
        public void lost(SortedSet<TopicPartition> partitions) {
            if (!closed) {
                events.onLost(partitions);
            }
        }

        @Override
        public void failed(TidemarkException failure) {
            fail(failure.error(), String.valueOf(failure.getMessage()));
        }
    }
}
