package io.tidemark.server.broker;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Ends the process without closing anything. */
public interface ProcessExit {
    /** Ends it at once with an {@link ExitStatus} and one line for the operator. */
    void halt(int status, String reason);

    /**
     * Ends it once a last message has had time to leave. Other threads run until then; the calling one does nothing more.
     *
     * @param send queues the message; false if there is no receiver, and so no reason to wait
     */
    void haltAfter(BooleanSupplier send, Duration limit, int status, String reason);
}
