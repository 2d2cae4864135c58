package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.channel.IoHandle;
import io.grpc.netty.shaded.io.netty.channel.IoHandler;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.IoRegistration;
import io.tidemark.runtime.Clock;
import io.tidemark.server.quota.LoopLoad;

/** The I/O of one Netty loop, which reports each pass to its thread's {@link LoopLoad}. A pass is the ready sockets and then the tasks. */
final class MeasuredIo implements IoHandler {
    private final IoHandler io;
    private final Clock clock;
    private boolean hasRun;
    private long enteredNs;
    private long leftNs;
    private long activeNs;

    MeasuredIo(IoHandler io, Clock clock) {
        this.io = io;
        this.clock = clock;
    }

    @Override
    public int run(IoHandlerContext context) {
        long nowNs = clock.monotonicNs();
        if (hasRun) {
            LoopLoad.ofThisThread().passed(leftNs - enteredNs - activeNs, activeNs + nowNs - leftNs);
        }
        hasRun = true;
        enteredNs = nowNs;
        activeNs = 0;
        int handled = io.run(new Reporting(context));
        leftNs = clock.monotonicNs();
        return handled;
    }

    /** Has the handler say how much of its time was not sleep. */
    private final class Reporting implements IoHandlerContext {
        private final IoHandlerContext loop;

        Reporting(IoHandlerContext loop) {
            this.loop = loop;
        }

        @Override
        public boolean shouldReportActiveIoTime() {
            return true;
        }

        @Override
        public void reportActiveIoTime(long timeNs) {
            activeNs += timeNs;
        }

        @Override
        public boolean canBlock() {
            return loop.canBlock();
        }

        @Override
        public long delayNanos(long nowNs) {
            return loop.delayNanos(nowNs);
        }

        @Override
        public long deadlineNanos() {
            return loop.deadlineNanos();
        }
    }

    @Override
    public void initialize() {
        io.initialize();
    }

    @Override
    public void prepareToDestroy() {
        io.prepareToDestroy();
    }

    @Override
    public void destroy() {
        io.destroy();
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return io.register(handle);
    }

    @Override
    public void wakeup() {
        io.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return io.isCompatible(type);
    }
}
