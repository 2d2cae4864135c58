package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.sample.CoordinatorReads;
import io.tidemark.cli.console.sample.Lookup;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.sample.Sampler;
import io.tidemark.cli.console.sample.Sampling;
import io.tidemark.cli.group.LagReport;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupList;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Reads the groups into {@link KnownGroups}. The list has its own sampler, because it waits for a coordinator that is down or loading, and
 * the lag of the other groups must not.
 */
final class GroupWatch {
    private static final Duration LIST_PERIOD = Duration.ofSeconds(2);

    /** Longer than the others, because an age costs the leader the read of one batch for each partition with a lag. */
    private static final Duration LAG_PERIOD = Duration.ofSeconds(4);

    /** Below the browser's period, so that each refresh of a group's page reads it. */
    private static final Duration OPEN_PERIOD = Duration.ofMillis(500);

    /** A round begins no reading after this time; the next one begins with the groups that it left out. */
    private static final Duration MAX_ROUND = Duration.ofSeconds(8);

    private final GroupAdmin admin;
    private final Clock clock;
    private final KnownGroups known;
    private final Sampler<GroupList> list;
    private final Sampler<KnownGroups> lags;
    private final Lookup<String, Optional<Group>> open;

    GroupWatch(GroupAdmin admin, KnownGroups known, Sampling sampling) {
        this.admin = admin.withTimeout(CoordinatorReads.TIMEOUT);
        this.clock = sampling.clock();
        this.known = known;
        this.list = sampling.every(LIST_PERIOD, "the list of groups", this::readList);
        this.lags = sampling.every(LAG_PERIOD, "the lag of groups", this::readRound);
        this.open = sampling.onDemand(OPEN_PERIOD, "this group", this::readOne);
    }

    Sample<GroupList> list() {
        return list.latest();
    }

    Sample<?> lags() {
        return lags.latest();
    }

    /** Its value is empty if the group does not exist. */
    Sample<Optional<Group>> group(String id) {
        return open.get(id);
    }

    private GroupList readList() {
        GroupList now = admin.list().join();
        known.listed(now, clock.wallMs());
        return now;
    }

    private KnownGroups readRound() {
        // Only the first round waits here, for the first list.
        List<GroupDescription.Summary> groups = list.latest().isRefused() ? List.of() : known.inTurn();
        long endNs = clock.monotonicNs() + MAX_ROUND.toNanos();
        CoordinatorReads.each(
                groups,
                () -> clock.monotonicNs() - endNs < 0,
                group -> describe(group).thenCompose(this::measure),
                (group, found) -> found.ifPresent(this::keep),
                (group, failure) -> known.failed(group.group(), String.valueOf(failure.getMessage()), clock.wallMs()));
        return known;
    }

    private Optional<Group> readOne(String id) {
        try {
            Optional<Group> found =
                    admin.describe(id).thenCompose(this::measure).join();
            found.ifPresent(this::keep);
            return found;
        } catch (CompletionException e) {
            // The usual explanation would say that no broker responds.
            if (e.getCause() instanceof TidemarkException failure
                    && failure.error() == ErrorCode.BROKER_NOT_AVAILABLE) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "the group's coordinator is down (" + failure.getMessage() + ")",
                        "check the page Cluster; the group is shown again when it has a coordinator");
            }
            throw e;
        }
    }

    private void keep(Group group) {
        known.measured(group, clock.wallMs());
    }

    /** An empty group has no members to ask for. */
    private CompletableFuture<Optional<GroupDescription>> describe(GroupDescription.Summary listed) {
        return listed.state() == GroupDescription.State.EMPTY
                ? CompletableFuture.completedFuture(Optional.of(new GroupDescription(listed, 0, "", List.of())))
                : admin.describe(listed.group());
    }

    private CompletableFuture<Optional<Group>> measure(Optional<GroupDescription> found) {
        return found.map(group -> LagReport.measure(admin, group)
                        .thenApply(report -> Optional.of(new Group(group, report.rows()))))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }
}
