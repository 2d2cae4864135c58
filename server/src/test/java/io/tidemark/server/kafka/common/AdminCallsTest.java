package io.tidemark.server.kafka.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.Responder;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdminCallsTest {
    private final ManualClock clock = new ManualClock();
    private final RecordingExchange<Object> exchange = new RecordingExchange<>(0, Caller.ANONYMOUS);
    private final List<Responder<?>> started = new ArrayList<>();
    private final List<AdminCalls.Result<CreateTopicResponse>> results = new ArrayList<>();

    private final AdminCalls.Target target = new AdminCalls.Target() {
        @Override
        public <Q, A extends Message> void call(
                Caller caller, AdminRequest<Q, A> kind, Q request, Responder<A> responder) {
            started.add(responder);
        }
    };
    private final AdminCalls calls = new AdminCalls(target, clock, exchange, 1_000);

    @Test
    void shouldStartNoCallAfterTheDeadline() {
        start();
        clock.advance(Duration.ofMillis(400));
        assertThat(started.get(0).timeLeft(Duration.ZERO)).isEqualTo(Duration.ofMillis(600));

        clock.advance(Duration.ofMillis(600));
        start();

        assertThat(started).hasSize(1);
        assertThat(results).extracting(AdminCalls.Result::error).containsExactly(ErrorCode.REQUEST_TIMED_OUT);
    }

    @ParameterizedTest
    @CsvSource({"0, 30", "-1, 30", "2147483647, 600"})
    void shouldDefaultAndCapTheTimeout(int timeoutMs, int seconds) {
        assertThat(new AdminCalls(target, clock, exchange, timeoutMs).timeLeft())
                .hasSeconds(seconds);
    }

    @Test
    void shouldCancelEveryCallWhenTheClientDisconnects() {
        List<Responder<?>> cancelled = new ArrayList<>();
        start();
        start();
        started.forEach(call -> call.whenGone(() -> cancelled.add(call)));

        exchange.disconnect();

        assertThat(cancelled).hasSize(2).containsExactlyInAnyOrderElementsOf(started);
    }

    @ParameterizedTest
    @CsvSource({
        "REQUEST_TIMED_OUT, REQUEST_TIMED_OUT",
        "NOT_CONTROLLER, NOT_CONTROLLER",
        "BROKER_SHUTTING_DOWN, NOT_CONTROLLER",
        "AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED"
    })
    void shouldKeepAnUnknownOutcomeApartFromAFailure(ErrorCode error, KafkaError expected) {
        assertThat(AdminErrors.ofTopic(error)).isEqualTo(expected);
    }

    private void start() {
        calls.one(AdminRequest.CREATE_TOPIC, CreateTopicRequest.getDefaultInstance(), results::add);
    }
}
