package io.tidemark.server.grpc.plain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.grpc.Errors;
import io.tidemark.server.grpc.FakeCall;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.wire.v1.SubscribeQueueRequest;
import io.tidemark.wire.v1.SubscribeQueueResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The call, over a worker that records what it is asked to do. */
final class QueueSubscriberTest implements QueuePort.Worker {
    private static final String START = "start { group: 'q' topics: 'a' max_records: 3 }";

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final ManualEventLoops loops = new ManualEventLoops(scheduler);
    private final FakeCall<SubscribeQueueResponse> call = new FakeCall<>();
    private final List<String> steps = new ArrayList<>();
    private final List<Acl> acls = new ArrayList<>(List.of(
            new Acl(Acl.Permission.ALLOW, "app", Access.toGroup(Access.Operation.READ, "q")),
            new Acl(Acl.Permission.ALLOW, "app", Access.toTopic(Access.Operation.READ, "a"))));
    private final QueueSubscriber subscriber = new QueueSubscriber(
            call,
            new QueueSubscriber.Shared(
                    (selection, events) -> Optional.of(this),
                    loops.open("plain"),
                    new OpenStreams(),
                    new RequestMeters(new SimpleMeterRegistry(), clock).of("SubscribeQueue"),
                    new AtomicInteger()),
            Caller.of(new Principal("app"), () -> new AclPolicy(true, List.of(), List.copyOf(acls)), why -> {}));
    private int wanted;

    QueueSubscriberTest() {
        subscriber.begin();
    }

    @Override
    public void start() {}

    @Override
    public void demand(int maxRecords) {
        wanted = maxRecords;
    }

    @Override
    public void leave(Runnable done) {
        steps.add("leave");
        done.run();
    }

    private void send(String text) throws IOException {
        subscriber.requests().onNext(TextFormat.parse(text, SubscribeQueueRequest.class));
        loops.runAll();
    }

    private void deliver() {
        wanted = 0;
        QueuePort.Receipt receipt = (outcome, delayMs, done) -> {
            steps.add(outcome + " " + delayMs.orElse(-1));
            done.accept(ErrorCode.INVALID_RECORD_STATE);
        };
        LogRecord record = new LogRecord(9, 1, null, null, List.of());
        subscriber.onDeliveries(List.of(new QueuePort.Delivery(new TopicPartition("a", 0), record, 2, receipt)));
    }

    private void pass(Duration time) {
        loops.runAll();
        scheduler.advance(time);
        loops.runAll();
    }

    private Status.Code end() {
        return Status.fromThrowable(call.error).getCode();
    }

    @Test
    void shouldAskForWhatTheWindowAndTheTransportAllow() throws IOException {
        send(START);
        deliver();
        assertThat(wanted).isEqualTo(2);
        call.ready = false;
        deliver();
        send("ack { delivery_id: 2 outcome: OUTCOME_RELEASE delay_ms: 7 }");
        assertThat(wanted).isZero();
        call.becomeReady();
        loops.runAll();
        assertThat(wanted).isEqualTo(2);
        assertThat(steps).containsExactly("RELEASE 7");
        assertThat(call.sent.get(2).toString()).contains("delivery_id: 2", "INVALID_RECORD_STATE");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                START,
                "ack { delivery_id: 2 outcome: OUTCOME_ACCEPT }",
                "ack { delivery_id: 1 }",
                "ack { delivery_id: 1 outcome: OUTCOME_ACCEPT delay_ms: 1 }",
                "ack { delivery_id: 1 outcome: OUTCOME_RELEASE delay_ms: -1 }"
            })
    void shouldEndAtAMalformedMessage(String text) throws IOException {
        send(START);
        deliver();
        send(text);
        assertThat(end()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(steps).containsExactly("leave");
    }

    @ParameterizedTest
    @CsvSource({"0,delivery", "1,delivery", "0,ack", "1,ack", "0,idle", "1,idle"})
    void shouldEndWhenARightIsLost(int right, String next) throws IOException {
        send(START);
        deliver();
        acls.remove(right);
        switch (next) {
            case "delivery" -> deliver();
            case "ack" -> send("ack { delivery_id: 1 outcome: OUTCOME_ACCEPT }");
            default -> pass(GroupSubscriber.RIGHTS_CHECK_PERIOD);
        }
        assertThat(end()).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(call.sent).hasSize(1);
        assertThat(steps).doesNotContain("ACCEPT -1").endsWith("leave");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitBrieflyForAcksWhenTheBrokerStops(boolean acks) throws IOException {
        send(START);
        deliver();
        subscriber.finish(Errors.shuttingDown());
        pass(QueueSubscriber.DRAIN_AT_STOP.minusMillis(1));
        assertThat(wanted).isZero();
        assertThat(subscriber.left()).isNotDone();
        if (acks) {
            send("ack { delivery_id: 1 outcome: OUTCOME_ACCEPT }");
            assertThat(steps).containsExactly("ACCEPT -1", "leave");
        } else {
            pass(Duration.ofMillis(1));
        }
        assertThat(end()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(subscriber.left()).isDone();
    }
}
