package io.tidemark.server.grpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * What gRPC's transport reports by itself, through the JDK's logging: a message over the limit, with a stack. That is the
 * caller's fault and the caller is told, with RESOURCE_EXHAUSTED; here it gets one line. Any client can cause
 * such reports, so at most one a second is logged.
 */
final class TransportReports {
    private static final org.slf4j.Logger LOG = org.slf4j.LoggerFactory.getLogger(TransportReports.class);

    /** Held on to: the JDK forgets a logger, and what was set in it, when nobody else does. */
    private static final Logger TRANSPORT = Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerStream");

    private static final Logger STREAMS = Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");
    private static final Logger CONNECTIONS =
            Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport.connections");
    private static final AtomicLong LAST_SECOND = new AtomicLong();

    private TransportReports() {}

    /** Lets through what somebody should look at. Idempotent. */
    static void keepToNews() {
        TRANSPORT.setFilter(report -> isFirstOfItsSecond(report) && isNews(report));
        STREAMS.setFilter(report -> !isAboutClosedStream(report) && isFirstOfItsSecond(report));
        CONNECTIONS.setFilter(TransportReports::isFirstOfItsSecond);
    }

    /** A client that closes its connection while a response is on its way has done nothing wrong. */
    private static boolean isAboutClosedStream(LogRecord report) {
        return report.getThrown() instanceof Http2Exception.StreamException failure
                && failure.error() == Http2Error.STREAM_CLOSED;
    }

    private static boolean isFirstOfItsSecond(LogRecord report) {
        long second = report.getInstant().getEpochSecond();
        return LAST_SECOND.getAndSet(second) != second;
    }

    private static boolean isNews(LogRecord report) {
        boolean tooLarge = report.getThrown() instanceof StatusRuntimeException failure
                && failure.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
        if (tooLarge) {
            LOG.info("refused a message: {}", report.getThrown().getMessage());
        }
        return !tooLarge;
    }
}
