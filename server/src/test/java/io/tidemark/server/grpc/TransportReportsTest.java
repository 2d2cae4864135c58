package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import java.time.Instant;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

final class TransportReportsTest {
    @Test
    void shouldDropTheWarningAboutAClientThatHasLeftAndKeepAnotherOfTheSameSecond() {
        TransportReports.keepToNews();
        Filter filter = Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler")
                .getFilter();

        assertThat(filter.isLoggable(streamError(Http2Error.STREAM_CLOSED))).isFalse();
        assertThat(filter.isLoggable(streamError(Http2Error.PROTOCOL_ERROR))).isTrue();
    }

    private static LogRecord streamError(Http2Error error) {
        LogRecord report = new LogRecord(Level.WARNING, "Stream Error");
        report.setInstant(Instant.ofEpochSecond(1_000));
        report.setThrown(Http2Exception.streamError(3, error, "of a test"));
        return report;
    }
}
