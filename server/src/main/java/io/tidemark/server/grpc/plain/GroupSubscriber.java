package io.tidemark.server.grpc.plain;

import io.grpc.stub.StreamObserver;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.wire.v1.Ack;
import io.tidemark.wire.v1.GroupSubscription;
import io.tidemark.wire.v1.SubscribeGroupRequest;
import io.tidemark.wire.v1.SubscribeGroupResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code SubscribeGroup}. However it ends, the acks so far are committed and the member leaves before the status is sent.
 *
 * <p>The port acts in this broker's name, so the caller's rights are checked here: at the start, for each slice and each ack, and
 * periodically, because an idle caller holds partitions too.
 */
final class GroupSubscriber extends ReadingCall<SubscribeGroupRequest, SubscribeGroupResponse>
        implements SubscribePort.Listener, GroupPort.Events, GroupSession.Output {
    static final Duration RIGHTS_CHECK_PERIOD = Duration.ofSeconds(5);

    /** Of responses without records, which cannot wait for the transport to be ready. */
    static final long MAX_UNREAD_NOTICE_BYTES = 256 << 10;

    private final GroupPort port;
    private final Caller caller;
    private final String host;

    private @Nullable GroupSession session;
    private String group = "";
    private Cancellable rightsCheck = () -> {};
    private Optional<Plain.Failure> lastCommitFailure = Optional.empty();
    private long unreadNoticeBytes;

    /** What all calls have in common. */
    record Shared(GroupPort port, EventLoop loop, OpenStreams streams, RequestMeter meter, AtomicInteger reading) {}

    GroupSubscriber(StreamObserver<SubscribeGroupResponse> responses, Shared shared, Caller caller, String host) {
        super(responses, shared.loop(), shared.streams(), shared.meter(), shared.reading(), caller.throttle());
        this.port = shared.port();
        this.caller = caller;
        this.host = host;
    }

    @Override
    void handle(SubscribeGroupRequest message) {
        switch (message.getMessageCase()) {
            case START -> start(message.getStart());
            case CREDIT -> grant(message.getCredit().getBytes());
            case ACK -> ack(message.getAck());
            case MESSAGE_NOT_SET -> throw PlainMapper.malformed("a message needs a start, a credit or an ack");
        }
    }

    private void start(GroupSubscription wire) {
        requireFirst();
        Plain.GroupSelection selection = PlainGroupMapper.selection(wire, host);
        group = selection.group();
        if (endIfDenied(caller, group, selection.topics())) {
            return;
        }
        Optional<GroupPort.Joining> joining = port.join(selection, PlainMapper::weightBytes, this, this);
        if (joining.isEmpty()) {
            refuse(ErrorCode.BROKER_NOT_AVAILABLE, "the broker is starting or stopping");
            return;
        }
        session = new GroupSession(joining.get().member(), selection.timeouts(), loop, this);
        if (caller.isRestricted()) {
            rightsCheck = loop.scheduleEvery(RIGHTS_CHECK_PERIOD, () -> endIfDenied(caller, group, selection.topics()));
        }
        read(joining.get().reading(), wire.getCreditBytes(), wire.getIsolation());
    }

    private void ack(Ack wire) {
        PlainMapper.require(session != null, "the first message must have a start");
        TopicPartition partition = PlainGroupMapper.partition(wire);
        if (!endIfDenied(caller, group, List.of(partition.topic()))
                && !session().tryAck(partition, wire.getNextOffset())) {
            throw PlainMapper.malformed("next_offset " + wire.getNextOffset() + " is beyond what this call has sent of "
                    + Responses.brief(partition.toString()));
        }
    }

    @Override
    public void onRecords(Plain.Slice slice) {
        if (!endIfDenied(caller, group, List.of(slice.partition().topic()))) {
            // Records are requested only while the transport is ready, so the caller has read the notices before them.
            unreadNoticeBytes = 0;
            if (!slice.records().isEmpty()) {
                session().sent(slice);
            }
            send(slice.records(), PlainGroupMapper.records(slice));
        }
    }

    @Override
    public void onSkipped(Plain.Slice slice) {
        session().skipped(slice);
        sendIfWanted(slice, this);
    }

    @Override
    public void onAssigned(SortedSet<TopicPartition> partitions, SortedMap<TopicPartition, Long> committed) {
        sendNotice(PlainGroupMapper.assigned(partitions, session().memberId()));
        session().assign(partitions, committed);
    }

    @Override
    public void onRevoke(SortedSet<TopicPartition> partitions, Runnable done) {
        sendNotice(PlainGroupMapper.revoked(partitions, false));
        session().revoke(partitions, done);
    }

    @Override
    public void onLost(SortedSet<TopicPartition> partitions) {
        sendNotice(PlainGroupMapper.revoked(partitions, true));
        session().lose(partitions);
    }

    @Override
    public void onCommitted(SortedMap<TopicPartition, Long> offsets) {
        sendNotice(PlainGroupMapper.committed(offsets));
    }

    private void sendNotice(SubscribeGroupResponse notice) {
        boolean overLimit = unreadNoticeBytes > MAX_UNREAD_NOTICE_BYTES;
        if (call.isReady()) {
            unreadNoticeBytes = 0;
        } else if (overLimit) {
            // Deferred, because the session is in the middle of a step.
            loop.execute(() -> refuse(ErrorCode.THROTTLED, "the caller does not read its responses"));
        }
        unreadNoticeBytes += notice.getSerializedSize();
        write(() -> call.onNext(notice));
    }

    /** OK means that all acks are committed. */
    @Override
    void onHalfClose() {
        end(ErrorCode.NONE, () -> lastCommitFailure.ifPresentOrElse(this::sendStatus, call::onCompleted));
    }

    @Override
    void release(Runnable done) {
        rightsCheck.cancel();
        if (session == null) {
            done.run();
        } else {
            session.close(failure -> {
                lastCommitFailure = failure;
                done.run();
            });
        }
    }

    private GroupSession session() {
        return Objects.requireNonNull(session);
    }
}
