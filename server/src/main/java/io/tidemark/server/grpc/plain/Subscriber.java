package io.tidemark.server.grpc.plain;

import io.grpc.stub.StreamObserver;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.wire.v1.SubscribeRequest;
import io.tidemark.wire.v1.SubscribeResponse;
import io.tidemark.wire.v1.Subscription;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One call of {@code Subscribe}.
 *
 * <pre>
 *   state     in                          out
 *   OPENED    too many that read          fails: RESOURCE_EXHAUSTED
 *             else                        WAITING
 *   WAITING   start                       READING
 *             anything else, nothing for {@link #START_WITHIN}   fails: INVALID_ARGUMENT
 *   READING   credit                      more may be sent
 *             start, credit without credit_bytes, a sum beyond 64 bits   fails: INVALID_ARGUMENT
 *             the caller closes its side  with credit: ends when the credit does not suffice any more; without: goes on
 *             the end of all partitions   ends
 *   any       cancel, deadline, stop      ends, and releases what it holds at once
 * </pre>
 */
public final class Subscriber extends ReadingCall<SubscribeRequest, SubscribeResponse>
        implements SubscribePort.Listener {
    private final SubscribePort port;
    private final Caller caller;
    private String topic = "";
    private boolean halfClosed;

    /** @param reading counts those that read */
    Subscriber(
            StreamObserver<SubscribeResponse> answers,
            SubscribePort port,
            OpenStreams streams,
            RequestMeter meter,
            AtomicInteger reading,
            Caller caller) {
        super(answers, port.loop(), streams, meter, reading, caller.throttle());
        this.port = port;
        this.caller = caller;
    }

    @Override
    void handle(SubscribeRequest message) {
        switch (message.getMessageCase()) {
            case START -> start(message.getStart());
            case CREDIT -> grant(message.getCredit().getBytes());
            case MESSAGE_NOT_SET -> throw PlainMapper.malformed("a message needs a start or a credit");
        }
    }

    private void start(Subscription wire) {
        requireFirst();
        Plain.Selection selection = PlainMapper.selection(wire);
        topic = selection.topic();
        if (!endIfDenied()) {
            read(port.open(selection, PlainMapper::weightBytes, this), wire.getCreditBytes(), wire.getIsolation());
        }
    }

    /** The port reads in this broker's name, so the caller's right is checked here: at the start, and for each slice. */
    private boolean endIfDenied() {
        Optional<String> denied = caller.refusal(Access.Operation.READ, topic);
        denied.ifPresent(why -> refuse(ErrorCode.AUTHORIZATION_FAILED, why));
        return denied.isPresent();
    }

    @Override
    public void onRecords(Plain.Slice slice) {
        if (!endIfDenied()) {
            send(slice.records(), PlainMapper.toWire(slice));
        }
    }

    @Override
    void onHalfClose() {
        halfClosed = true;
        flow();
    }

    /** A caller that has closed its side gives no more credit. */
    @Override
    void onOutOfCredit() {
        if (halfClosed) {
            onEnd();
        }
    }

    @Override
    public void onSkipped(Plain.Slice slice) {
        sendIfWanted(slice, this);
    }
}
