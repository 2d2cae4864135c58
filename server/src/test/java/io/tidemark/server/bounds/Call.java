package io.tidemark.server.bounds;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** One call of a client that reads no response until it is told to. */
final class Call<Q, A> extends ClientCall.Listener<A> {
    final List<A> responses = new CopyOnWriteArrayList<>();

    private final ClientCall<Q, A> call;
    private final boolean single;
    private volatile @Nullable Status status;

    Call(Channel channel, MethodDescriptor<Q, A> method) {
        single = method.getType().clientSendsOneMessage();
        call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(this, new Metadata());
    }

    Call<Q, A> send(Q request) {
        call.sendMessage(request);
        if (single) {
            call.halfClose();
        }
        return this;
    }

    Call<Q, A> read() {
        call.request(Integer.MAX_VALUE);
        return this;
    }

    void cancel() {
        call.cancel("the test is done with it", null);
    }

    /** Code and description of its status; empty while it is open. */
    String ending() {
        Status ended = status;
        return ended == null ? "" : ended.getCode() + ": " + ended.getDescription();
    }

    /** Whether it has ended at the limit of that resource. */
    boolean wasRefusedAt(String resource) {
        return ending().startsWith("RESOURCE_EXHAUSTED: the broker is at its limit of " + resource);
    }

    @Override
    public void onMessage(A response) {
        responses.add(response);
    }

    @Override
    public void onClose(Status ended, Metadata trailers) {
        status = ended;
    }
}
