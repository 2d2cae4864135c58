package io.tidemark.mirror.sync;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.LinkScope;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.TopicState;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rounds of one link on one broker, while the link stays as it is. Confined to the loop. */
final class LinkSync {
    /** After a failure, a round comes so many times sooner. */
    private static final int RETRY_SPEED = 6;

    private static final String CHANGED = "the link or the controller has changed";

    private final SyncEnvironment environment;
    private final Round round;
    private final boolean isController;
    private final TopicSync topics = new TopicSync();
    private final AclSync acls = new AclSync();
    private final PromotionWatch watch = new PromotionWatch();
    private Cancellable timer = () -> {};
    private List<String> takenNames = List.of();
    private boolean isRunning;
    private boolean isClosed;

    /** Whether this round has left out a change. A controller can lose its office long before a push closes this. */
    private boolean hasSkipped;

    /** The mirrors whose settings the last reading has not asked for, as when a stale broker does not list them. */
    private Predicate<String> isUnread = topic -> false;

    /** Callers of {@link #copyNow} that wait for a round to begin. */
    private final List<Call> waiting = new ArrayList<>();

    /** Those for which a round has begun. */
    private final List<Call> served = new ArrayList<>();

    private record Call(Collection<String> topics, CompletableFuture<Optional<String>> outcome) {}

    /** @param isController whether this broker also copies, or only watches */
    LinkSync(SyncEnvironment environment, EventLoop loop, MirrorLink link, LinkScope scope, boolean isController) {
        this.environment = environment;
        this.isController = isController;
        SourceCluster source = new SourceCluster(
                environment.sources(),
                link.name(),
                link.sourceClusterId(),
                loop,
                environment.times().timeout());
        this.round = new Round(environment, loop, source, link, scope, () -> !isClosed, () -> hasSkipped = true);
    }

    void start() {
        run(false);
    }

    /** Whether a topic that was reported as another's has become a mirror of the link, as by a reverse. */
    boolean isOutdated() {
        SortedMap<String, TopicState> here = environment.cluster().topics();
        return takenNames.stream()
                .flatMap(name -> Stream.ofNullable(here.get(name)))
                .anyMatch(topic -> TopicSurvey.isMirror(round.link().name(), topic));
    }

    /** As {@link MirrorSync#copyNow}. A round that runs already does not count: it may have read the source before the call. */
    void copyNow(Collection<String> needed, CompletableFuture<Optional<String>> outcome) {
        if (!isController) {
            outcome.complete(Optional.of("the controller has changed"));
            return;
        }
        if (waiting.isEmpty() && !isRunning) {
            timer.cancel();
            schedule(environment.times().tick(), false);
        }
        waiting.add(new Call(needed, outcome));
    }

    void close() {
        isClosed = true;
        served.addAll(waiting);
        respond(Optional.of(CHANGED));
        timer.cancel();
        round.source().close();
    }

    /** @param isSecondReading whether the round follows another at once, to confirm its plans */
    private void run(boolean isSecondReading) {
        isRunning = true;
        if (!isSecondReading) {
            served.addAll(waiting);
            waiting.clear();
            hasSkipped = false;
        }
        CompletableFuture<Boolean> copied = isController ? copy() : CompletableFuture.completedFuture(false);
        MirrorSettings.Times times = environment.times();
        SourceException.settle(
                copied.thenCompose(isUnconfirmed -> watch.run(round).thenApply(done -> isUnconfirmed)),
                round.loop(),
                isUnconfirmed -> {
                    round.report(LinkProblems.Kind.SOURCE, new TreeMap<>());
                    if (isUnconfirmed && !isSecondReading) {
                        schedule(times.tick(), true);
                    } else {
                        end(whyUnfinished(), times.sync());
                    }
                },
                failure -> {
                    SortedMap<String, String> problem = new TreeMap<>();
                    problem.put(isController ? "topics, settings and ACLs" : "promoted topics", failure.getMessage());
                    round.report(LinkProblems.Kind.SOURCE, problem);
                    end(
                            Optional.of(String.valueOf(failure.getMessage())),
                            times.sync().dividedBy(RETRY_SPEED));
                });
    }

    private Optional<String> whyUnfinished() {
        if (hasSkipped || !environment.cluster().isController()) {
            return Optional.of(CHANGED);
        }
        // What is still unconfirmed has changed since the first reading, or was refused in it.
        return topics.isUndecided()
                ? Optional.of("a setting that protects records is still changing")
                : Optional.empty();
    }

    /** ACLs come first, so that no new topic is open for lack of its first one. */
    private CompletableFuture<Boolean> copy() {
        // One broker that is cut off from its cluster must not confirm itself, or hide new topics for ever.
        round.source().distrustMetadata();
        return round.source().metadata(null).thenCompose(metadata -> {
            SortedMap<String, TopicState> here = environment.cluster().topics();
            TopicSurvey survey = TopicSurvey.of(round.link().name(), round.scope(), metadata, here);
            takenNames = survey.problems().keySet().stream()
                    .filter(survey.foreign()::contains)
                    .toList();
            isUnread = survey.copied().stream()
                    .filter(topic -> !survey.followed().containsKey(topic))
                    .collect(Collectors.toSet())::contains;
            return acls.run(round, survey)
                    .thenCompose(first -> topics.run(round, survey, here).thenApply(second -> first || second));
        });
    }

    private void end(Optional<String> unfinished, Duration pause) {
        isRunning = false;
        respond(unfinished);
        schedule(waiting.isEmpty() ? pause : environment.times().tick(), false);
    }

    private void respond(Optional<String> unfinished) {
        served.forEach(call -> call.outcome().complete(unfinished.or(() -> firstUnread(call.topics()))));
        served.clear();
    }

    private Optional<String> firstUnread(Collection<String> needed) {
        return needed.stream()
                .filter(isUnread)
                .findFirst()
                .map(topic -> "the source does not list " + topic + " as it was copied, so its settings are unknown");
    }

    private void schedule(Duration pause, boolean isSecondReading) {
        if (!isClosed) {
            timer = round.loop().schedule(pause, () -> run(isSecondReading));
        }
    }
}
