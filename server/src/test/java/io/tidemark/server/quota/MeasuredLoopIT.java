package io.tidemark.server.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.tidemark.runtime.SystemClock;
import io.tidemark.server.grpc.NettyLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A real loop of Netty tells its {@link LoopLoad} of the time in handlers and in tasks, and does not count its sleep. */
final class MeasuredLoopIT {
    private static final int BUSY_MS = 50;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final NettyLoops loops = NettyLoops.measured("measured", 1, new SystemClock());

    @AfterEach
    void stop() {
        loops.close();
    }

    @Test
    void shouldBeSaturatedByTasks() throws Exception {
        assertSaturatedOnlyWhileBusy(() -> runTask(0), () -> runTask(BUSY_MS));
    }

    @Test
    void shouldBeSaturatedByHandlers() throws Exception {
        var listener = new ServerBootstrap()
                .group(loops.group())
                .channel(NettyLoops.listening())
                .childHandler(new Worker())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        try (Socket socket = new Socket()) {
            socket.connect(listener.localAddress());
            assertSaturatedOnlyWhileBusy(() -> ask(socket, 0), () -> ask(socket, BUSY_MS));
        }
    }

    private static void assertSaturatedOnlyWhileBusy(Callable<Boolean> idle, Callable<Boolean> busy) throws Exception {
        await().pollInterval(Duration.ofMillis(1)).atMost(PATIENCE).until(busy);
        await().pollInterval(Duration.ofMillis(150)).atMost(PATIENCE).until(() -> !idle.call());
    }

    private boolean runTask(int millis) throws Exception {
        return loops.group().submit(() -> work(millis)).get();
    }

    private static boolean ask(Socket socket, int millis) throws IOException {
        socket.getOutputStream().write(millis);
        int response = socket.getInputStream().read();
        assertThat(response).isNotNegative();
        return response == 1;
    }

    /** Returns whether the loop has made this work wait. */
    private static boolean work(int millis) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (System.nanoTime() - endNs < 0) {
            Thread.onSpinWait();
        }
        return LoopLoad.ofThisThread().makesWait();
    }

    /** Works for as many milliseconds as a byte says. */
    private static final class Worker extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf request) {
            context.writeAndFlush(context.alloc().buffer(1).writeBoolean(work(request.readByte())));
        }
    }
}
