package io.tidemark.cli.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class HealthPollTest {
    private static final CompletableFuture<Metadata> VIEW = completedFuture(Metadata.NONE);

    @Test
    void shouldWarnOfABrokerThatSendsItsViewButNoFindings() {
        for (Exception failure :
                List.of(new TimeoutException(), error(ErrorCode.THROTTLED), error(ErrorCode.UNKNOWN_SERVER_ERROR))) {
            assertThat(HealthPoll.findings(VIEW, failedFuture(failure)))
                    .as("%s", failure)
                    .extracting(Finding::kind)
                    .containsExactly(Finding.Kind.OTHER);
        }
    }

    @Test
    void shouldSayWhyFindingsAreMissing() {
        assertThat(HealthPoll.findings(VIEW, failedFuture(new TimeoutException()))
                        .toString())
                .contains("no response in time");
        assertThat(HealthPoll.findings(VIEW, failedFuture(error(ErrorCode.THROTTLED)))
                        .toString())
                .contains("THROTTLED");
    }

    @Test
    void shouldNotWarnOfAnOlderVersionOrAMissingRight() {
        assertThat(HealthPoll.findings(VIEW, failedFuture(error(ErrorCode.INVALID_REQUEST))))
                .isEmpty();
        assertThat(HealthPoll.findings(VIEW, failedFuture(error(ErrorCode.AUTHORIZATION_FAILED))))
                .isEmpty();
    }

    @Test
    void shouldNotNameASilentBrokerTwice() {
        assertThat(HealthPoll.findings(failedFuture(new TimeoutException()), failedFuture(new TimeoutException())))
                .isEmpty();
    }

    private static Exception error(ErrorCode error) {
        return new TidemarkException(error, error.name());
    }
}
