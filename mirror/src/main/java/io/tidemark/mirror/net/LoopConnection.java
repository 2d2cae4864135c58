package io.tidemark.mirror.net;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.mirror.net.FrameReader.Frame;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A channel as its caller's loop sees it. It owns the frames that hold record batches, which so outlive a broken socket. */
final class LoopConnection implements SourceConnection {
    private final BrokerChannel channel;
    private final EventLoop loop;

    /** In the order of their responses. They are added on the I/O loop, because the caller's may be closed. */
    private final Queue<Frame> frames = new ConcurrentLinkedQueue<>();

    /** How many of {@link #frames} the caller has seen. */
    private int delivered;

    private volatile boolean isClosed;

    LoopConnection(BrokerChannel channel, EventLoop loop) {
        this.channel = channel;
        this.loop = loop;
    }

    @Override
    public int version(Api<?, ?> api) {
        return channel.versions().newest(api);
    }

    @Override
    public <Q, R> CompletableFuture<R> call(Api<Q, R> api, int version, Q request, Duration timeout) {
        releaseRecords();
        boolean hasRecords = api.equals(FetchMessages.API);
        Call<Q, R> call = new Call<>(api, version, request, timeout, hasRecords ? this::hold : Frame::release);
        CompletableFuture<R> result = new CompletableFuture<>();
        var _ = call.response()
                .whenComplete((response, failure) -> loop.execute(() -> {
                    if (failure != null || isClosed) {
                        result.completeExceptionally(failure == null ? Failures.closed() : failure);
                    } else {
                        delivered += hasRecords ? 1 : 0;
                        result.complete(response);
                    }
                }));
        channel.submit(call);
        return result;
    }

    private void hold(Frame frame) {
        frames.add(frame);
        if (isClosed) {
            release(Integer.MAX_VALUE);
        }
    }

    @Override
    public void releaseRecords() {
        release(delivered);
        delivered = 0;
    }

    private void release(int count) {
        for (int left = count; left > 0; left--) {
            Frame frame = frames.poll();
            if (frame == null) {
                return;
            }
            frame.release();
        }
    }

    @Override
    public boolean isOpen() {
        return !isClosed && channel.isOpen();
    }

    @Override
    public void close() {
        isClosed = true;
        channel.close();
        release(Integer.MAX_VALUE);
    }
}
