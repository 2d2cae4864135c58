package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.ClusterView;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What the brokers' own words show. Pure; the samples are in the order of time. */
record SampleCheck(WorkloadPlan plan, List<Sample> samples) {
    private record Term(int key, int leaderEpoch) {}

    /** Within one process a replica's high watermark never falls, unless it cuts off damage or is begun anew. */
    Finding highWatermarks(Excuses excuses) {
        Map<Integer, Sample> latest = new HashMap<>();
        List<Example> falls = new ArrayList<>();
        Repairs repairs = new Repairs(excuses, Excuses.SLACK);
        for (Sample sample : samples) {
            Sample before = latest.put(sample.broker(), sample);
            if (before == null || before.pid() != sample.pid()) {
                continue;
            }
            Host host = new Host(Host.Role.BROKER, sample.broker());
            for (Sample.Partition now : sample.partitions()) {
                long earlier = before.partition(now.key())
                        .map(Sample.Partition::highWatermark)
                        .orElse(-1L);
                if (now.highWatermark() >= 0 && now.highWatermark() < earlier) {
                    String text = name(now) + " on " + host + ": from " + earlier + " to " + now.highWatermark();
                    boolean wasMoved = now.logEndOffset() < earlier
                            && (isCopying(before, now.key())
                                    || isCopying(sample, now.key())
                                    || excuses.wasMovedBetween(text, before.timeNanos(), sample.timeNanos()));
                    falls.add(Example.of(sample.timeNanos(), text)
                            .allowedIf(wasMoved || repairs.claim(host, text, sample.timeNanos())));
                }
            }
        }
        return Finding.of("high-watermark-fell", "a replica's high watermark decreased without a restart", falls);
    }

    private static boolean isCopying(Sample sample, int key) {
        return sample.partition(key)
                .filter(partition -> partition.copying().contains(sample.broker()))
                .isPresent();
    }

    /** All brokers, at all times, name the same leader for a leader epoch. */
    Finding leaders() {
        Map<Term, Set<Integer>> named = new HashMap<>();
        List<Example> rivals = new ArrayList<>();
        for (Sample sample : samples) {
            for (Sample.Partition partition : sample.partitions()) {
                Set<Integer> leaders = named.computeIfAbsent(
                        new Term(partition.key(), partition.leaderEpoch()), term -> new TreeSet<>());
                if (partition.leader() >= 0 && leaders.add(partition.leader()) && leaders.size() > 1) {
                    rivals.add(Example.of(
                            sample.timeNanos(),
                            name(partition) + ": brokers " + leaders + " in leader epoch " + partition.leaderEpoch()));
                }
            }
        }
        return Finding.of("two-leaders", "a partition had two leaders in one leader epoch", rivals);
    }

    /** How often a partition went from one broker to another, as far as samples saw it. */
    int leaderChanges() {
        Map<Integer, Sample.Partition> newest = new HashMap<>();
        int changes = 0;
        for (Sample sample : samples) {
            for (Sample.Partition now : sample.partitions()) {
                Sample.Partition before = newest.get(now.key());
                if (now.leader() >= 0 && (before == null || now.leaderEpoch() > before.leaderEpoch())) {
                    newest.put(now.key(), now);
                    changes += before != null && before.leader() != now.leader() ? 1 : 0;
                }
            }
        }
        return changes;
    }

    /** How long after that time every partition had a leader and a full ISR, or {@link Outage#NEVER}. */
    long inSyncMs(long sinceNanos) {
        ClusterView view = new ClusterView(plan);
        for (Sample sample : samples) {
            view.add(sample);
            if (view.isInSyncSince(sinceNanos)) {
                return TimeUnit.NANOSECONDS.toMillis(sample.timeNanos() - sinceNanos);
            }
        }
        return Outage.NEVER;
    }

    /** The autopilot's copies that {@link #inSyncMs} has not waited for. Each must get in sync or be taken back later. */
    Finding lateCopies(long sinceNanos) {
        ClusterView view = new ClusterView(plan);
        Iterator<Sample> rest = samples.iterator();
        while (rest.hasNext() && !view.isInSyncSince(sinceNanos)) {
            view.add(rest.next());
        }
        Set<String> open = copies(view);
        List<Example> late = new ArrayList<>();
        while (rest.hasNext() && !open.isEmpty()) {
            Sample sample = rest.next();
            view.add(sample);
            Set<String> still = copies(view);
            String time = Outage.text(TimeUnit.NANOSECONDS.toMillis(sample.timeNanos() - sinceNanos));
            open.stream()
                    .filter(copy -> !still.contains(copy))
                    .map(copy -> Example.of(sample.timeNanos(), copy + " ended " + time + " after the final heal"))
                    .forEach(ended -> late.add(ended.allowedIf(true)));
            open.retainAll(still);
        }
        open.forEach(copy -> late.add(Example.of(sinceNanos, copy + " never ended")));
        return Finding.of(
                "copy-outlasts-recovery", "the autopilot was still adding a replica after the recovery", late);
    }

    private Set<String> copies(ClusterView view) {
        return IntStream.range(0, plan.partitions().size())
                .boxed()
                .flatMap(key -> view.state(key).stream())
                .flatMap(state -> state.copying().stream().map(id -> "the copy of " + name(state) + " to broker " + id))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    ClusterView lastView() {
        ClusterView view = new ClusterView(plan);
        samples.forEach(view::add);
        return view;
    }

    private TopicPartition name(Sample.Partition partition) {
        return plan.partitions().get(partition.key());
    }
}
