package io.tidemark.cli.mirror;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.Units;
import io.tidemark.client.TidemarkException;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Repeats a look at the clusters until nothing is left to wait for, and says meanwhile what is. {@link #line} is thread-safe. */
final class Waiting {
    private static final Clock CLOCK = new SystemClock();
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private volatile String line = "";

    /** Waits silently, for the request timeout, and then fails the command. */
    static void require(MirrorSession session, Supplier<List<String>> reasons) {
        new Waiting().until("", session.cluster().timeout(), reasons).ifPresent(why -> {
            throw session.failure(
                    ExitCode.FAILED, why, "repeat the command when every partition has a leader on both sides");
        });
    }

    /** @param reason empty for a partition that is not waited for */
    static <T> List<String> reasons(Map<TopicPartition, T> partitions, Function<T, String> reason) {
        List<String> reasons = new ArrayList<>();
        partitions.forEach((name, each) -> {
            String why = reason.apply(each);
            if (!why.isEmpty()) {
                reasons.add(name + ": " + why);
            }
        });
        return reasons;
    }

    /** The words of a failure that may pass by itself. Any other is thrown. */
    static String reason(CommandFailure failure) {
        Throwable cause = failure.getCause();
        boolean mayPass = cause instanceof TidemarkException broker
                ? broker.error().isRetriable() || broker.error() == ErrorCode.SOURCE_FAILED
                : cause instanceof SourceException;
        if (cause == null || !mayPass) {
            throw failure;
        }
        return String.valueOf(cause.getMessage());
    }

    static String summary(List<String> reasons) {
        return reasons.getFirst() + (reasons.size() == 1 ? "" : " (and " + Units.count(reasons.size() - 1L) + " more)");
    }

    /** For a {@link Progress}. */
    String line() {
        return line;
    }

    /**
     * Returns what was still waited for when the time was over.
     *
     * @param reasons takes one look
     */
    Optional<String> until(String stage, Duration limit, Supplier<List<String>> reasons) {
        long startNs = CLOCK.monotonicNs();
        line = stage;
        for (long pauseNs = FIRST_PAUSE.toNanos(); ; pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE.toNanos())) {
            List<String> left;
            try {
                left = reasons.get();
            } catch (CommandFailure e) {
                left = List.of(reason(e));
            }
            if (left.isEmpty()) {
                return Optional.empty();
            }
            line = stage + ": " + summary(left);
            if (CLOCK.monotonicNs() - startNs >= limit.toNanos()) {
                return Optional.of(summary(left));
            }
            Pause.rest(Duration.ofNanos(pauseNs));
        }
    }
}
