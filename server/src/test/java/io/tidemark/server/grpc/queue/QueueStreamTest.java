package io.tidemark.server.grpc.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.quota.Throttle;
import io.tidemark.wire.v1.QueueRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream over a port that responds when the test says so. */
final class QueueStreamTest implements SharePort {
    private static final String TOPIC = "topic_id: '0123456789abcdef0123456789abcdef'";
    private static final String OPENING = "group: 'q' member_id: 'm' fetch {}";

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final List<Request> requests = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private Consumer<Result> pending;

    /** Its quota of bytes is always used up for a second. */
    private final Caller throttled = Caller.ANONYMOUS.throttledBy(new Throttle() {
        @Override
        public void afterWait(Throttle.Kind kind, Runnable task) {
            scheduler.schedule(Duration.ofSeconds(kind == Throttle.Kind.FETCH ? 1 : 0), task);
        }
    });

    private final QueueStream stream = new QueueStream(this, throttled, scheduler);

    @Override
    public Cancellable exchange(Caller caller, Request request, Consumer<Result> callback) {
        requests.add(request);
        pending = callback;
        return () -> events.add("wait ended");
    }

    @Override
    public void onClosed(Object connection) {
        assertThat(connection).isSameAs(requests.get(0).member().connection());
        events.add("closed");
    }

    private void send(String text) throws IOException {
        stream.handle(
                TextFormat.parse(text, QueueRequest.class),
                response -> events.add(QueueServiceMapper.firstError(response).name()));
        scheduler.runDue();
    }

    private void exchange(String text) throws IOException {
        send(text);
        pending.accept(new Result(ErrorCode.NONE, "", 1, List.of(), () -> events.add("freed")));
        assertThat(events).endsWith("freed", "NONE");
        events.clear();
    }

    @Test
    void shouldCountEpochsForTheMemberOfItsFirstRequest() throws IOException {
        send("fetch {}");
        assertThat(events).containsExactly("FETCH_SESSION_ID_NOT_FOUND");
        exchange(OPENING);
        exchange("member_id: 'other' acknowledgements { " + TOPIC
                + " last_offset: 4 type: TYPE_RELEASE delay_ms: 0 batch_epoch: 3 }");
        exchange("close: true");
        assertThat(requests).map(each -> each.member().id() + each.epoch()).containsExactly("m0", "m1", "m-1");
        assertThat(requests.get(1).acknowledgements())
                .containsValue(List.of(new Acknowledgement(0, 4, Acknowledgement.Type.RELEASE, 0, 3)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "acknowledgements { " + TOPIC + " }",
                "acknowledgements { topic_id: 'x' type: TYPE_ACCEPT }",
                "acknowledgements { " + TOPIC + " type: TYPE_RELEASE delay_ms: -1 }",
                "fetch { added { topics { " + TOPIC + " partitions: -1 } } }",
                "fetch { max_records: -1 }"
            })
    void shouldRefuseAMalformedRequestWithoutEffect(String text) throws IOException {
        exchange(OPENING);
        send(text);
        assertThat(events).containsExactly("INVALID_REQUEST");
        assertThat(requests).hasSize(1);
    }

    @Test
    void shouldTakeOnlyAnEndOfTheWaitWhileARequestIsOutstanding() throws IOException {
        exchange(OPENING);
        send("fetch { max_records: 1 max_wait_ms: 500 }");
        send("fetch {}");
        send("end_wait: true");
        assertThat(requests).as("the fetch waits for its quota").hasSize(1);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(events).containsExactly("INVALID_REQUEST", "NONE", "wait ended");
    }

    @Test
    void shouldKeepTheRecordsForAWhileAfterItsEnd() throws IOException {
        send(OPENING);
        stream.end();
        scheduler.advance(Duration.ofMillis(2_999));
        assertThat(events).containsExactly("wait ended");
        scheduler.advance(Duration.ofMillis(1));
        assertThat(events).endsWith("closed");
    }
}
