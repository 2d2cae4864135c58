package io.tidemark.server.grpc.plain;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class StoppablePublishesTest {
    private final List<Consumer<Plain.Outcome>> pending = new ArrayList<>();

    @Test
    void shouldKeepNotWrittenApartFromUnknownAndReportDoubtsFirst() {
        StoppablePublishes publishes = new StoppablePublishes(
                (publication, answer) -> {
                    pending.add(answer);
                    return () -> {};
                },
                () -> {
                    fail(1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.Outcome.FAILED);
                    fail(2, ErrorCode.REQUEST_TIMED_OUT, ErrorCode.Outcome.UNKNOWN);
                });
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            publishes.publish(null, outcome -> {
                Plain.Failure failure = ((Plain.Outcome.Refused) outcome).failure();
                seen.add(PlainErrors.status("Publish", failure).getStatus().getCode() + " " + failure.outcome());
            });
        }

        fail(0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.Outcome.FAILED);
        publishes.stop();

        assertThat(seen).containsExactly("NOT_FOUND FAILED", "UNAVAILABLE UNKNOWN", "UNAVAILABLE FAILED_RETRY");
    }

    private void fail(int record, ErrorCode error, ErrorCode.Outcome outcome) {
        pending.get(record)
                .accept(new Plain.Outcome.Refused(
                        new Plain.Failure(Plain.Failure.Kind.WRITE, error, outcome, "", Plain.About.topic("t"))));
    }
}
