package io.tidemark.server;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** How a call ended, for integration tests: its status code, and the reason and outcome in the details. */
public class Ending<T> implements StreamObserver<T> {
    private final CompletableFuture<String> text = new CompletableFuture<>();

    @Override
    public void onNext(T message) {
        // Only the end is of interest.
    }

    @Override
    public void onError(Throwable failure) {
        String code = Status.fromThrowable(failure).getCode().name();
        com.google.rpc.Status details = StatusProto.fromThrowable(failure);
        try {
            ErrorInfo info = details.getDetailsCount() == 0
                    ? ErrorInfo.getDefaultInstance()
                    : details.getDetails(0).unpack(ErrorInfo.class);
            text.complete((code + " " + info.getReason() + " " + info.getMetadataOrDefault("outcome", "")).strip());
        } catch (InvalidProtocolBufferException e) {
            text.completeExceptionally(e);
        }
    }

    @Override
    public void onCompleted() {
        text.complete("OK");
    }

    /** Waits for the end. */
    public String await() throws Exception {
        return text.get(20, TimeUnit.SECONDS);
    }
}
