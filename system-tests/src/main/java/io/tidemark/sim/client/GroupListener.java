package io.tidemark.sim.client;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.sim.SimHost;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries one client's calls of the group or transaction service to a broker. */
public interface GroupListener {
    /** The response is null if none arrives. */
    <Q, A extends Message> void call(SimHost broker, AdminRequest<Q, A, ?> request, Consumer<@Nullable A> response);
}
