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
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdminCallsTest {
    private final ManualClock clock = new ManualClock();
    private final RecordingExchange<Object> exchange = new RecordingExchange<>(0, Caller.ANONYMOUS);
    private final List<Responder<?>> started = new ArrayList<>();
    private final List<AdminCalls.Result<CreateTopicResponse>> results = new ArrayList<>();
    private Consumer<Responder<?>> onCall = started::add;

    private final AdminCalls.Target target = new AdminCalls.Target() {
        @Override
        public <Q, A extends Message> void call(
                Caller caller, AdminRequest<Q, A> kind, Q request, Responder<A> responder) {
            onCall.accept(responder);
        }
    };

    @Test
    void shouldBoundTheCallsInFlightAndKeepTheOrderOfResults() {
        int count = AdminCalls.MAX_CONCURRENT + 1;
        start(count, 1_000);
        assertThat(started).hasSize(AdminCalls.MAX_CONCURRENT);

        started.get(3).fail(Responder.Failure.NOT_AUTHORIZED, "3");
        assertThat(started).hasSize(count);
        for (int i = count - 1; i >= 0; i--) {
            assertThat(results).isEmpty();
            started.get(i).fail(Responder.Failure.TIMED_OUT, Integer.toString(i));
        }

        assertThat(results)
                .extracting(AdminCalls.Result::message)
                .isEqualTo(IntStream.range(0, count).mapToObj(Integer::toString).toList());
        assertThat(results.get(3).error()).isEqualTo(ErrorCode.AUTHORIZATION_FAILED);
    }

    // Fails if: a call that ends at once starts the next one recursively
    @Test
    void shouldGatherManyCallsThatEndAtOnce() {
        onCall = responder -> responder.fail(Responder.Failure.NOT_AUTHORIZED, "no");
        start(20_000, 1_000);
        assertThat(results).hasSize(20_000);
    }

    @Test
    void shouldStartNoCallAfterTheDeadline() {
        start(AdminCalls.MAX_CONCURRENT + 5, 1_000);
        clock.advance(Duration.ofMillis(400));
        assertThat(started.get(0).timeLeft(Duration.ZERO)).isEqualTo(Duration.ofMillis(600));

        clock.advance(Duration.ofMillis(600));
        List.copyOf(started).forEach(call -> call.fail(Responder.Failure.TIMED_OUT, "late"));

        assertThat(started).hasSize(AdminCalls.MAX_CONCURRENT);
        assertThat(results)
                .hasSize(AdminCalls.MAX_CONCURRENT + 5)
                .allMatch(result -> result.error() == ErrorCode.REQUEST_TIMED_OUT);
    }

    @ParameterizedTest
    @CsvSource({"0, 30", "-1, 30", "2147483647, 600"})
    void shouldDefaultAndCapTheTimeout(int timeoutMs, int seconds) {
        assertThat(new AdminCalls(target, clock, exchange, timeoutMs).timeLeft())
                .hasSeconds(seconds);
    }

    @Test
    void shouldCancelEveryCallAndStartNoMoreWhenTheClientDisconnects() {
        List<Responder<?>> cancelled = new ArrayList<>();
        start(AdminCalls.MAX_CONCURRENT + 1, 1_000);
        started.forEach(call -> call.whenGone(() -> cancelled.add(call)));

        exchange.disconnect();
        started.get(0).fail(Responder.Failure.TIMED_OUT, "gone");

        assertThat(cancelled).hasSize(AdminCalls.MAX_CONCURRENT).containsExactlyInAnyOrderElementsOf(started);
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

    private void start(int count, int timeoutMs) {
        new AdminCalls(target, clock, exchange, timeoutMs)
                .all(
                        AdminRequest.CREATE_TOPIC,
                        Collections.nCopies(count, CreateTopicRequest.getDefaultInstance()),
                        results::addAll);
    }
}
