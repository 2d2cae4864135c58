package io.tidemark.client.net;

import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks without blocking whether a topic exists. Confined to the cluster's loop: methods are called there, and
 * callbacks run there, at once if the topic is known.
 *
 * <p>One broker's response is not enough to conclude that a topic is missing, since its metadata may lag. That takes at
 * least {@link #MISSING_ANSWERS} responses, each from the next broker, over {@link #MISSING_FOR}. So a topic that was
 * just created is found, and a wrong name is reported well within a second.
 */
public final class TopicLookup {
    private static final Duration MISSING_FOR = Duration.ofMillis(300);
    private static final int MISSING_ANSWERS = 3;
    /** How long to wait while no broker responds. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ClusterClient cluster;
    private final Map<String, List<Waiting>> waiting = new LinkedHashMap<>();
    private final Cancellable refreshes;
    private boolean closed;

    /** The result of a look-up. */
    public sealed interface Found {
        /** @param partitions the partition count */
        record Known(int partitions) implements Found {}

        /** @param error UNKNOWN_TOPIC_OR_PARTITION, a denial, or BROKER_NOT_AVAILABLE if no broker responds */
        record Missing(ErrorCode error, String message) implements Found {}
    }

    private static final class Waiting {
        private final Consumer<Found> answer;
        private final long sinceNs;
        private int missingAnswers;

        Waiting(Consumer<Found> answer, long sinceNs) {
            this.answer = answer;
            this.sinceNs = sinceNs;
        }
    }

    public TopicLookup(ClusterClient cluster) {
        this.cluster = cluster;
        this.refreshes = cluster.onRefresh(this::onRefresh);
    }

    /** Looks up the topic. The callback runs exactly once, unless this is closed first. */
    public void find(String topic, Consumer<Found> answer) {
        Metadata.Topic known = cluster.metadata().topics().get(topic);
        if (known != null && !known.partitions().isEmpty()) {
            answer.accept(new Found.Known(known.partitions().size()));
            return;
        }
        waiting.computeIfAbsent(topic, name -> new ArrayList<>())
                .add(new Waiting(answer, cluster.clock().monotonicNs()));
        cluster.trackUntilMissing(topic);
        cluster.refresh();
    }

    /** As {@link #find}, but cached metadata is refreshed first: the topic may have grown, or been created again. */
    public void findCurrent(String topic, Consumer<Found> answer) {
        if (cluster.metadata().topicId(topic).isEmpty()) {
            find(topic, answer);
            return;
        }
        cluster.afterRefresh(() -> {
            if (!closed) {
                find(topic, answer);
            }
        });
    }

    /**
     * Cancels all look-ups without calling their callbacks, and stops tracking those of their names that are not known
     * topics.
     */
    public void close() {
        closed = true;
        refreshes.cancel();
        List<String> names = List.copyOf(waiting.keySet());
        waiting.clear();
        names.forEach(cluster::forgetUnlessKnown);
    }

    private void onRefresh() {
        List<Runnable> answers = new ArrayList<>();
        for (String topic : List.copyOf(waiting.keySet())) {
            List<Waiting> left = waiting.getOrDefault(topic, new ArrayList<>());
            for (Waiting each : List.copyOf(left)) {
                Found found = judge(topic, each);
                if (found != null) {
                    left.remove(each);
                    answers.add(() -> each.answer.accept(found));
                }
            }
            if (left.isEmpty()) {
                waiting.remove(topic);
                cluster.forgetUnlessKnown(topic);
            }
        }
        if (!waiting.isEmpty()) {
            // Another look-up on the same cluster client may have found the topic missing and dropped it.
            waiting.keySet().forEach(cluster::trackUntilMissing);
            cluster.refresh();
        }
        answers.forEach(Runnable::run);
    }

    /** Null while it is not certain. */
    private @Nullable Found judge(String topic, Waiting asker) {
        Metadata.Topic told = cluster.metadata().topics().get(topic);
        if (told != null && !told.partitions().isEmpty()) {
            return new Found.Known(told.partitions().size());
        }
        Reply.Failure<?> denial = cluster.denial(topic);
        if (denial != null) {
            return new Found.Missing(denial.error(), denial.message());
        }
        long waitedNs = cluster.clock().monotonicNs() - asker.sinceNs;
        String problem = cluster.lastProblem();
        if (told != null && told.error() != ErrorCode.NONE && problem.isEmpty()) {
            asker.missingAnswers++;
            boolean certain = asker.missingAnswers >= MISSING_ANSWERS && waitedNs >= MISSING_FOR.toNanos();
            return certain ? new Found.Missing(told.error(), "there is no topic " + topic) : null;
        }
        return waitedNs < PATIENCE.toNanos()
                ? null
                : new Found.Missing(
                        ErrorCode.BROKER_NOT_AVAILABLE, "could not get metadata for topic " + topic + "; " + problem);
    }
}
