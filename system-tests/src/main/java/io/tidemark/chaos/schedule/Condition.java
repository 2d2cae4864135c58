package io.tidemark.chaos.schedule;

import io.tidemark.chaos.model.Sample;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** What a round can wait for, so that a script does the same on a slow machine as on a quick one. Pure. */
public enum Condition {
    ALL_COMMIT("every partition commits new records"),
    ISR_SHRUNK("a follower has left the ISR"),
    LEADER_APPENDS("the leader appends new records"),
    LEADER_COPIES_NOTHING("the leader's replicas of other brokers' partitions stop growing"),
    LEADER_IDLE("all logs of the leader stop growing"),
    LEADER_ALONE("no other broker leads or is in sync"),
    LEADER_EXITED("the leader's process has ended");

    /** More than the producers have under way for a partition, so that some were both sent and answered during the wait. */
    private static final int NEW_RECORDS = 50;

    /** So many equal samples span at least a second. */
    private static final int STILL_SAMPLES = 3;

    private final String description;

    Condition(String description) {
        this.description = description;
    }

    /**
     * What was seen during a wait.
     *
     * @param key of the round's partition
     * @param keys the number of partitions
     * @param leader the broker that led the round's partition when the round began
     * @param leaderRuns whether that broker has a process now
     * @param samples taken since the wait began, oldest first
     */
    public record Evidence(int key, int keys, int leader, boolean leaderRuns, List<Sample> samples) {
        private List<List<Sample.Partition>> leaderViews() {
            return samples.stream()
                    .filter(sample ->
                            sample.broker() == leader && sample.partitions().size() == keys)
                    .map(Sample::partitions)
                    .toList();
        }
    }

    /** For a person. */
    public String description() {
        return description;
    }

    /** Whether the wait is over. */
    public boolean holds(Evidence seen) {
        List<List<Sample.Partition>> views = seen.leaderViews();
        return switch (this) {
            case ALL_COMMIT ->
                IntStream.range(0, seen.keys()).allMatch(key -> advances(seen, key, Sample.Partition::highWatermark));
            case ISR_SHRUNK ->
                views.stream()
                        .map(view -> view.get(seen.key()))
                        .anyMatch(state -> state.isr().size() < state.replicas().size());
            case LEADER_APPENDS -> advances(seen, seen.key(), Sample.Partition::logEndOffset);
            case LEADER_COPIES_NOTHING ->
                standsStill(views.stream()
                        .map(view -> view.stream()
                                .filter(state -> state.leader() != seen.leader())
                                .toList())
                        .toList());
            case LEADER_IDLE -> standsStill(views);
            case LEADER_ALONE ->
                views.stream()
                        .anyMatch(view -> view.stream()
                                .allMatch(state ->
                                        state.leader() < 0 || state.isr().equals(List.of(seen.leader()))));
            case LEADER_EXITED -> !seen.leaderRuns();
        };
    }

    /** Within one leader epoch, for a log may be cut between two. */
    private static boolean advances(Evidence seen, int key, ToLongFunction<Sample.Partition> offset) {
        Map<Integer, Long> firstEnds = new HashMap<>();
        return seen.samples().stream()
                .flatMap(sample -> sample.partition(key).filter(state -> state.leader() == sample.broker()).stream())
                .filter(state -> state.logEndOffset() >= 0)
                .anyMatch(state -> offset.applyAsLong(state)
                        >= firstEnds.computeIfAbsent(state.leaderEpoch(), epoch -> state.logEndOffset()) + NEW_RECORDS);
    }

    private static boolean standsStill(List<List<Sample.Partition>> views) {
        return views.size() >= STILL_SAMPLES
                && views.stream().skip(views.size() - STILL_SAMPLES).distinct().count() == 1;
    }
}
