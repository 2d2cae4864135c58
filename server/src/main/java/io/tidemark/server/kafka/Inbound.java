package io.tidemark.server.kafka;

import io.tidemark.core.buffer.internal.TransferProgress;
import io.tidemark.server.kafka.Disconnects.Reason;
import io.tidemark.server.kafka.Disconnects.Violation;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The received bytes of one connection: the memory that they hold, and whether an incomplete frame still moves. */
final class Inbound {
    private static final int SMALL_BYTES = Integer.BYTES + KafkaLimits.SMALL_FRAME_BYTES;

    private final Transport transport;
    private final KafkaLimits limits;
    private final Runnable onRoom;
    private final WatchedTransfer inBudget;
    private final WatchedTransfer inReceivedBytes;

    /** The size of the frame that the budget has let in. */
    private int admittedBytes;

    private long chargedBytes;
    private int heldBytes;
    private boolean waitingForRoom;
    private boolean incomplete;
    private long incompleteSinceNs;
    private int bytesAtStart;
    private long lastReceivedNs;

    /** @param resume runs on the loop when the budget has room again; it must call {@link #roomFound} */
    Inbound(Transport transport, KafkaLimits limits, Executor loop, Runnable resume) {
        this.transport = transport;
        this.limits = limits;
        this.onRoom = () -> loop.execute(resume);
        this.inBudget = new WatchedTransfer(
                limits.slowFrames(), loop, Reason.INCOMPLETE_FRAME, KafkaLimits.BUDGET_NAME, this::lowerChargeTo);
        this.inReceivedBytes = new WatchedTransfer(
                limits.shared().slowRequests(),
                loop,
                Reason.INCOMPLETE_FRAME,
                limits.shared().receivedBytes().resource());
    }

    void received(long nowNs) {
        lastReceivedNs = nowNs;
    }

    /** The next frame without its length; null while it is incomplete or waits for the budget. */
    @Nullable
    ByteBuffer frame(int frameBytes, boolean isAuthenticated, long nowNs) {
        if (!isAuthenticated) {
            // A login's frame has a low limit, and a stranger must not reserve what producers wait for.
            admittedBytes = frameBytes;
        } else if (frameBytes > SMALL_BYTES && !isCharged()) {
            if (waitingForRoom || !limits.tryCharge(frameBytes)) {
                awaitRoom();
                return null;
            }
            admittedBytes = frameBytes;
            chargedBytes = frameBytes;
            transport.reserve(frameBytes);
        }
        ByteBuffer received = transport.received();
        if (received.remaining() < frameBytes) {
            awaitBytes(nowNs);
            return null;
        }
        return received.slice(received.position() + Integer.BYTES, frameBytes - Integer.BYTES);
    }

    void consume(int bytes) {
        transport.consume(bytes);
        holdBack();
        releaseBudget();
    }

    /** Starts the frame's timeout, if part of it is there. */
    void awaitBytes(long nowNs) {
        if (!incomplete && transport.received().hasRemaining()) {
            incomplete = true;
            incompleteSinceNs = nowNs;
            bytesAtStart = transport.received().remaining();
            lastReceivedNs = nowNs;
        }
    }

    /** Stops the frame's timeout, because the delay is not the client's. */
    void holdBack() {
        incomplete = false;
        inBudget.end();
        inReceivedBytes.end();
    }

    private void awaitRoom() {
        holdBack();
        if (!waitingForRoom) {
            waitingForRoom = true;
            limits.budget().whenRoom(onRoom);
        }
    }

    void roomFound() {
        waitingForRoom = false;
    }

    boolean isWaitingForRoom() {
        return waitingForRoom;
    }

    boolean isCharged() {
        return chargedBytes > 0;
    }

    /** Counts what is still held, and reads on while that is little: only a read shows that the client has disconnected. */
    void settle() {
        int growth = transport.heldBytes() - heldBytes;
        heldBytes += growth;
        limits.shared().receivedBytes().add(growth);
        if (growth > 0 && limits.shared().receivedBytes().isFull()) {
            throw new Violation(Reason.LIMIT, limits.shared().receivedBytes().hit());
        }
        transport.setReading(transport.received().remaining() < Math.max(SMALL_BYTES, admittedBytes));
    }

    void checkTimeouts(long nowNs) {
        if (incomplete && nowNs - lastReceivedNs >= KafkaLimits.TRANSFER_TIMEOUT.toNanos()) {
            throw new Violation(
                    Reason.INCOMPLETE_FRAME,
                    "the client has sent nothing more of a frame for " + KafkaLimits.TRANSFER_TIMEOUT.toSeconds()
                            + " s");
        }
        if (isCharged()
                && nowNs - lastReceivedNs >= KafkaLimits.STALL_TIMEOUT.toNanos()
                && limits.budget().waiting() > 0) {
            limits.slowFrames().countStalled();
            throw new Violation(
                    Reason.INCOMPLETE_FRAME,
                    "the client stopped sending a frame of " + admittedBytes + " bytes while request memory is full");
        }
        if (incomplete) {
            reportProgress(nowNs - lastReceivedNs < KafkaLimits.STALL_TIMEOUT.toNanos());
        }
    }

    private void reportProgress(boolean isMoving) {
        ByteBuffer received = transport.received();
        int frameBytes = received.remaining() < Integer.BYTES
                ? SMALL_BYTES
                : Integer.BYTES + received.getInt(received.position());
        int leftBytes = frameBytes - received.remaining();
        int movedBytes = received.remaining() - bytesAtStart;
        inReceivedBytes.update(new TransferProgress(heldBytes, leftBytes, movedBytes, incompleteSinceNs, isMoving));
        limits.shared().slowRequests().makeRoom();
        if (isCharged()) {
            inBudget.update(new TransferProgress(chargedBytes, leftBytes, movedBytes, incompleteSinceNs, isMoving));
            limits.slowFrames().makeRoom();
        }
    }

    void close() {
        holdBack();
        if (waitingForRoom) {
            limits.budget().forget(onRoom);
        }
        limits.shared().receivedBytes().add(-heldBytes);
        heldBytes = 0;
        releaseBudget();
    }

    private void releaseBudget() {
        admittedBytes = 0;
        lowerChargeTo(0);
    }

    private void lowerChargeTo(long bytes) {
        long excess = chargedBytes - bytes;
        if (excess > 0) {
            chargedBytes = bytes;
            limits.budget().release(excess);
        }
    }
}
