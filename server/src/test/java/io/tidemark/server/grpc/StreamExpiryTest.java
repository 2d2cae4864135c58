package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.ServerCall;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StreamExpiryTest {
    private static final Duration LIFE = Duration.ofMinutes(1);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final List<String> events = new ArrayList<>();
    private final StreamExpiry expiry = new StreamExpiry(scheduler, error -> events.add("abort " + error.getMessage()));

    private ServerCall.Listener<String> openStream() {
        expiry.in(Context.ROOT).run(() -> new OpenStreams().add(error -> events.add("finish " + error.getMessage())));
        return expiry.after(LIFE, new ServerCall.Listener<>() {});
    }

    @Test
    void shouldFinishAStreamAndAbortItIfItDoesNotEnd() {
        openStream();

        scheduler.advance(LIFE.minusMillis(1));
        assertThat(events).isEmpty();
        scheduler.advance(StreamExpiry.GRACE);
        assertThat(events).containsExactly("finish UNAVAILABLE: " + OpenStream.TOKEN_EXPIRED);
        scheduler.advance(Duration.ofMillis(1));
        assertThat(events).hasSize(2).last().asString().startsWith("abort").endsWith("the outcome is unknown");
    }

    @Test
    void shouldAbortAtOnceAStreamThatCannotFinish() {
        expiry.after(LIFE, new ServerCall.Listener<>() {});

        scheduler.advance(LIFE);

        assertThat(events).containsExactly("abort UNAVAILABLE: " + OpenStream.TOKEN_EXPIRED);
    }

    @Test
    void shouldLeaveNoTimerBehindAStreamThatHasEnded() {
        openStream().onCancel();

        assertThat(scheduler.size()).isZero();
    }
}
