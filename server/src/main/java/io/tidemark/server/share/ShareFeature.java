package io.tidemark.server.share;

import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ShareApi;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.broker.BrokerFeature;
import java.util.function.Consumer;

/** Where the transports find the operations of queues. It refuses every request: no partition delivers yet. */
public final class ShareFeature implements BrokerFeature, SharePort {
    public ShareApi api() {
        return new ShareApi(this);
    }

    @Override
    public Cancellable exchange(Caller caller, Request request, Consumer<Result> callback) {
        callback.accept(Result.failed(ErrorCode.INVALID_REQUEST, "this broker does not deliver queues"));
        return () -> {};
    }

    @Override
    public void onClosed(Object connection) {}
}
