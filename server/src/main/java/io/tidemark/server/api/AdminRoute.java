package io.tidemark.server.api;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The way to the controller, wherever it is. One attempt. Never blocks, never throws; the answer is given exactly once, on any
 * thread, at most {@code timeout} from now.
 */
public interface AdminRoute {
    /** Passes an operator's call on. */
    <Q, A extends Message> void forward(
            ControllerCall<Q, A> call, Q request, Duration timeout, Consumer<Forwarded<A>> answer);
}
