package io.tidemark.bench.silence;

import java.io.IOException;
import java.time.Duration;

/** An idempotent producer with acks=all, and a consumer of the whole topic outside any group. One thread sends, and another polls. */
interface LoadClient {
    Duration POLL = Duration.ofMillis(100);

    void send(int partition, int id) throws IOException;

    /** Waits briefly for what there is to report. */
    void poll() throws IOException;

    /** Called when neither thread runs any more. Does not wait for records in flight. */
    void close();

    /** Called on any thread. */
    @FunctionalInterface
    interface Listener {
        void on(Ledger.Event event, int partition, int id);
    }
}
