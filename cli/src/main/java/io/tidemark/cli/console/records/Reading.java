package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.consumer.OffsetOutOfRangeException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The work of one search, in short steps. After a step that failed, the next continues at the same place. Not thread-safe. */
final class Reading {
    static final Duration TAIL_PERIOD = Duration.ofMillis(500);

    /** So that a search ends even if the registry keeps failing and recovering. */
    static final int MAX_RESTARTS = 10;

    private final Query query;
    private final Tail tail = new Tail();
    private final SortedSet<Integer> skipped = new TreeSet<>();

    /** Null before the first step of a first page. */
    private @Nullable Plan plan;

    private Scan scan;
    private Selector selector;
    private int restarts;

    /** Of a live tail's earlier rounds. */
    private List<Match> earlier = List.of();

    private boolean needsExtent = true;
    private boolean hasMetDeletion;
    private long records;
    private long bytes;

    /** @param plan what the previous page has left; null for the first */
    Reading(Query query, @Nullable Plan plan) {
        this.query = query;
        this.plan = plan;
        this.selector = new Selector(query);
        this.scan = new Scan(query, plan == null ? new TreeMap<>() : plan.ranges());
    }

    /** Returns how long to pause before the next step. */
    Duration step(Source source, BooleanSupplier isWanted) {
        selector.awaitRegistry();
        restartIfRegistryIsBack();
        boolean isExtentDue = needsExtent;
        // Stays set if the step fails: the topic may be gone, or a partition offline.
        needsExtent = true;
        if (isExtentDue || plan == null) {
            take(source.extent());
        } else {
            read(source, plan.topicId(), isWanted);
        }
        needsExtent = isTail() && scan.isDone();
        return needsExtent ? TAIL_PERIOD : Duration.ZERO;
    }

    /** Starts over if records that it has passed can now be decoded, and returns whether it did. Does not wait. */
    boolean restartIfRegistryIsBack() {
        Selector.Outage outage = selector.outage();
        if (plan == null
                || outage == null
                || restarts == MAX_RESTARTS
                || !query.decoders().haveRecoveredFor(outage.probe())) {
            return false;
        }
        restarts++;
        selector = new Selector(query);
        scan = new Scan(query, isTail() ? new TreeMap<>() : plan.ranges());
        tail.rewind();
        earlier = List.of();
        skipped.clear();
        needsExtent = true;
        records = 0;
        bytes = 0;
        return true;
    }

    private void take(Extent extent) {
        if (plan != null && !plan.topicId().equals(extent.topicId())) {
            throw recreated(query.topic());
        }
        if (plan == null || (isTail() && scan.isDone())) {
            earlier = matches();
            plan = isTail() ? tail.next(extent) : extent.plan(query);
            scan = new Scan(query, plan.ranges());
        }
        for (int partition : extent.offline()) {
            if (scan.skip(partition)) {
                skipped.add(partition);
            }
        }
    }

    static CommandFailure recreated(String topic) {
        return new CommandFailure(
                ExitCode.FAILED,
                "topic " + topic + " was deleted and created again",
                "search again to read the new topic");
    }

    private void read(Source source, String topicId, BooleanSupplier isWanted) {
        List<Window> windows = scan.windows();
        long recordsBefore = windows.stream().mapToLong(Window::records).sum();
        long bytesBefore = windows.stream().mapToLong(Window::bytes).sum();
        List<Source.Part> parts =
                windows.stream().map(window -> window.part(selector)).toList();
        try {
            source.read(topicId, parts, isWanted).forEach(scan::skipTo);
        } catch (OffsetOutOfRangeException e) {
            hasMetDeletion = true;
            scan.skipTo(e.partition().partition(), e.earliest());
        } finally {
            records += windows.stream().mapToLong(Window::records).sum() - recordsBefore;
            bytes += windows.stream().mapToLong(Window::bytes).sum() - bytesBefore;
            windows.stream().filter(Window::isDone).forEach(scan::finish);
        }
    }

    Findings findings() {
        if (plan == null) {
            return Findings.NONE;
        }
        Set<String> notes = new LinkedHashSet<>(plan.notes());
        notes.addAll(Extent.notRead(skipped));
        if (hasMetDeletion) {
            notes.add("Old records were deleted before the search reached them.");
        }
        boolean isDone = !isTail() && scan.isDone();
        SortedMap<Integer, Range> rest = isDone ? scan.rest() : new TreeMap<>();
        Plan nextPage = rest.isEmpty() ? null : new Plan(plan.topicId(), rest, List.copyOf(notes));
        Undecoded undecoded = selector.undecoded();
        notes.addAll(undecoded.notes());
        if (selector.outage() != null && restarts < MAX_RESTARTS) {
            notes.add("The search starts again by itself when the registry is back.");
        }
        return new Findings(
                plan.topicId(),
                matches(),
                records,
                bytes,
                scan.share(),
                List.copyOf(notes),
                undecoded,
                isDone,
                nextPage);
    }

    private List<Match> matches() {
        return Stream.concat(scan.matches().stream(), earlier.stream())
                .limit(Query.MAX_MATCHES)
                .toList();
    }

    private boolean isTail() {
        return query.from() == Query.From.TAIL;
    }
}
