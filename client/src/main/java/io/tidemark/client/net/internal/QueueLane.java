package io.tidemark.client.net.internal;

import io.tidemark.client.net.Reply;
import java.util.function.Consumer;

/** One member's stream to one leader of a queue. No method blocks or throws. Each callback runs exactly once, on any thread. */
public interface QueueLane {
    /** One at a time. After a failure the lane is of no more use. */
    void exchange(QueueWire.Call call, Consumer<Reply<QueueWire.Result>> callback);

    /** Makes the exchange in flight respond without waiting for records. */
    void endWait();

    /** Fails the exchange in flight. Idempotent. */
    void close();
}
