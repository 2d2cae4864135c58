package io.tidemark.server.kafka;

import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.SlowTransfers;
import java.time.Duration;

/**
 * What the connections of the Kafka listener may use. docs/limits.md lists each limit, and what happens at it.
 *
 * @param maxProduceBytes of one Produce frame
 * @param budget the listener's own, for frames above {@link #SMALL_FRAME_BYTES} from their first bytes until they are handled
 * @param slowFrames those that are arriving into {@code budget}
 * @param shared with gRPC: connections, received frames, waiting requests and unsent responses
 */
public record KafkaLimits(
        int maxProduceBytes, Duration maxIdle, InFlightBytes budget, SlowTransfers slowFrames, ClientBudgets shared) {
    /** The name of {@link #budget} in {@code cluster health} and in the log. */
    public static final String BUDGET_NAME = "kafka_frame_bytes";

    /** Frames up to this size bypass the budget, so that large produces cannot delay heartbeats and fetches. */
    static final int SMALL_FRAME_BYTES = 64 << 10;

    static final int MAX_OTHER_FRAME_BYTES = 8 << 20;
    static final int MAX_UNAUTHENTICATED_FRAME_BYTES = 16 << 10;

    /** A connection may always have one request, and any response, up to this size. */
    static final int ALWAYS_ALLOWED_BYTES = 32 << 10;

    /** How long a frame or a response may stand still. While it moves, it has no deadline. */
    static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(30);

    /** How long a client may neither send nor read while it holds memory that others wait for. */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    static final Duration AUTHENTICATION_TIMEOUT = Duration.ofSeconds(20);

    /** How long a connection waits for the broker's first metadata, before the client is left to try another broker. */
    static final Duration READY_TIMEOUT = Duration.ofSeconds(5);

    /** Charges the budget if it has any room. The excess is at most one frame, however many loops there are. */
    boolean tryCharge(int frameBytes) {
        return budget.tryCharge(frameBytes);
    }
}
