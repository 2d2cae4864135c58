package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.internal.Rate;
import io.tidemark.client.reassign.internal.Traffic;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the brokers whose traffic in one direction has been too high for long enough. */
final class HotBrokers {
    private final TrafficMeans means;
    private final String verb;
    private final Duration patience;
    private final Streaks<Integer> streaks = new Streaks<>();

    /**
     * A broker stays due until its short mean is even. The long mean follows a new hot spot slowly, so one plan that helps by both
     * does only a part of the work.
     */
    private final Set<Integer> due = new TreeSet<>();

    /** @param patience at the default settle time */
    HotBrokers(TrafficMeans means, String verb, Duration patience) {
        this.means = means;
        this.verb = verb;
        this.patience = patience;
    }

    /** @param step plans the relief of the brokers that are due */
    DutyPlanner.Advice advise(Reading reading, Traffic traffic, Function<Set<Integer>, Plan> step) {
        AutopilotSettings settings = reading.view().settings();
        Rate limit = traffic.hot();
        List<Integer> hot = traffic.brokers().keySet().stream()
                .filter(id -> traffic.of(id).isAbove(limit))
                .toList();
        streaks.update(hot, reading.nanos());
        if (!means.coversADay()) {
            String day = AdviceParts.time(settings.scaled(TrafficMeans.DAY));
            return AdviceParts.watching(
                    reading, describe(hot, traffic, ", but traffic is measured for " + day + " first"));
        }
        Duration wait = settings.scaled(patience);
        double even = traffic.even().recent();
        hot.stream().filter(id -> streaks.hasLasted(id, wait, reading.nanos())).forEach(due::add);
        due.removeIf(id -> traffic.of(id).recent() <= even);
        if (due.isEmpty()) {
            return AdviceParts.watching(reading, describe(hot, traffic, ", but not yet for " + AdviceParts.time(wait)));
        }
        Plan plan = step.apply(due);
        return AdviceParts.of(
                plan,
                describe(due, traffic, plan.moves().isEmpty() ? ", but no move that is allowed now would help" : ""),
                "");
    }

    /** Whether none of the brokers is above the day's mean any more. A new controller cannot tell. */
    boolean haveCooled(Traffic traffic, Stream<Integer> brokers) {
        double mean = traffic.mean().daily();
        return means.coversADay()
                && brokers.allMatch(id ->
                        traffic.brokers().containsKey(id) && traffic.of(id).daily() <= mean);
    }

    private List<String> describe(Collection<Integer> brokers, Traffic traffic, String ending) {
        Rate mean = traffic.mean();
        return brokers.stream()
                .map(id -> "broker " + id + " " + verb + " "
                        + AdviceParts.rate(traffic.of(id).recent())
                        + " against a mean of " + AdviceParts.rate(mean.recent()) + " (in the long run "
                        + AdviceParts.rate(traffic.of(id).daily()) + " against " + AdviceParts.rate(mean.daily()) + ")"
                        + ending)
                .toList();
    }
}
