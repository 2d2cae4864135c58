package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages;
import io.tidemark.kafka.wire.messages.ShareFetchMessages;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.Limit;
import io.tidemark.server.kafka.Disconnects.Reason;
import io.tidemark.server.kafka.Disconnects.Violation;

/**
 * Decides when the next request of one connection may take from the heap that open requests share. A request that does not fit waits in
 * its frame, because a closed connection would fail the client's other requests too. Confined to the connection's loop.
 */
final class RequestMemory {
    private final Limit shared;
    private final Clock clock;

    /** Of the request that waits, so that it is not parsed for each attempt; 0 if none does. */
    private long wantedBytes;

    private long wantedSinceNs;

    RequestMemory(Limit shared, Clock clock) {
        this.shared = shared;
        this.clock = clock;
    }

    /** A waiting Produce keeps none of its batches; other requests grow several times when they are parsed. */
    static long estimate(Object request, int frameBytes) {
        if (request instanceof ProduceMessages.Request produce) {
            long entries = 0;
            for (ProduceMessages.Topic topic : produce.topicData()) {
                entries += 1 + topic.partitionData().size();
            }
            return 1_024 + 256 * entries;
        }
        // Each byte of these can become an acknowledged range.
        boolean acknowledges =
                request instanceof ShareFetchMessages.Request || request instanceof ShareAcknowledgeMessages.Request;
        return 1_024 + 8L * frameBytes + (acknowledges ? 40L * Math.min(frameBytes, WireReader.MAX_ELEMENTS) : 0);
    }

    /**
     * Whether the next frame must not be parsed yet. Throws {@link Violation} if it has waited too long.
     *
     * @param isAlone the connection has no open request
     * @param holdsFrameBudget the frame keeps other connections' large frames waiting, so it does not yield
     */
    boolean mustWait(boolean isAlone, boolean holdsFrameBudget) {
        if (!isWaiting()) {
            return !isAlone && !holdsFrameBudget && shared.isCrowded();
        }
        if (wantedBytes <= shared.max() - shared.used()) {
            return false;
        }
        if (clock.monotonicNs() - wantedSinceNs >= KafkaLimits.TRANSFER_TIMEOUT.toNanos()) {
            throw new Violation(Reason.LIMIT, shared.hit());
        }
        return true;
    }

    /** If it fails, the request waits. Throws {@link Violation} for one that can never fit. */
    boolean tryCharge(long heapBytes) {
        if (heapBytes <= KafkaLimits.ALWAYS_ALLOWED_BYTES) {
            shared.add(heapBytes);
        } else if (heapBytes > shared.max()) {
            throw new Violation(Reason.LIMIT, shared.hit());
        } else if (!shared.tryAdd(heapBytes)) {
            if (!isWaiting()) {
                wantedSinceNs = clock.monotonicNs();
            }
            wantedBytes = heapBytes;
            return false;
        }
        wantedBytes = 0;
        return true;
    }

    boolean isWaiting() {
        return wantedBytes > 0;
    }
}
