package io.tidemark.mirror.groups;

import io.tidemark.model.internal.GroupCopy;
import io.tidemark.model.internal.GroupCopy.Intent;
import io.tidemark.model.mirror.MoveOutcome;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A move that an operator has asked for. It takes the steps of a move by joining, but gives up after a time. Confined to the loop. */
final class OrderedMove {
    private final GroupLink link;
    private final GroupCopier.Order order;
    private final Consumer<MoveOutcome> callback;
    private final PendingMove move;
    private final long deadlineNs;
    private Cancellable timer = () -> {};
    /** Once set, the outcome no longer depends on the source. */
    private boolean isDecided;

    private boolean isWriting;

    OrderedMove(GroupLink link, GroupCopier.Order order, Consumer<MoveOutcome> callback) {
        this.link = link;
        this.order = order;
        this.callback = callback;
        this.move = new PendingMove(link.settings().times(), link.nowNs());
        this.deadlineNs = link.nowNs() + link.settings().groups().moveTimeout().toNanos();
    }

    void start() {
        // A copy without offsets changes nothing, and tells how the group stands.
        then(link.store(order.group(), Optional.empty(), Intent.FOLLOW), result -> {
            if (result instanceof GroupCopy.HasMoved) {
                end(new MoveOutcome(MoveOutcome.Kind.HAD_MOVED, 0, ""));
            } else if (result instanceof GroupCopy.Failed
                    && timeLeft().compareTo(link.settings().times().tick()) > 0) {
                // The metadata name this broker before it coordinates, as when this very request has had the offsets
                // topic created.
                timer = link.loop.schedule(link.settings().times().tick(), this::start);
            } else if (result instanceof GroupCopy.Failed failed) {
                end(MoveOutcome.refused(failed.reason()));
            } else if (result instanceof GroupCopy.HasMembers) {
                giveUp(Optional.empty(), "a group of this name has members here, so no offset is copied");
            } else if (link.isPaused()) {
                giveUp(Optional.empty(), "the link is paused");
            } else {
                timer = link.loop.schedule(
                        timeLeft(),
                        () -> giveUp(Optional.empty(), move.obstacle().orElse("the source does not respond in time")));
                then(link.look(order.group(), order.isForced()), this::onFirstSighting);
            }
        });
    }

    private Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, deadlineNs - link.nowNs()));
    }

    private void onFirstSighting(Sighting sighting) {
        Optional<CopyPlan> plan = sighting.plan();
        Optional<String> obstacle = sighting.obstacle();
        if (obstacle.isPresent() && (sighting.hasMembers() || order.isForced() || order.isDryRun())) {
            giveUp(plan, obstacle.get());
        } else if (obstacle.isEmpty() && plan.orElseThrow().offsets().isEmpty()) {
            giveUp(plan, "it has no offsets of the link's topics at the source");
        } else if (order.isDryRun()) {
            end(GroupLink.moved(plan, Pulls.problemOf(plan.orElseThrow(), new GroupCopy.Stored(0, 0))));
        } else if (order.isForced()) {
            force(plan, Optional.empty());
        } else {
            var _ = move.onSighting(sighting, link.nowNs());
            attemptLater();
        }
    }

    private void attemptLater() {
        link.loop.schedule(Duration.ofNanos(move.dueNs() - link.nowNs()), () -> {
            if (!isDecided) {
                then(link.attempt(order.group(), move, this::beginWrite), moved -> {
                    if (moved.isPresent()) {
                        end(moved.get());
                    } else if (isWriting) {
                        end(MoveOutcome.refused(move.obstacle().orElseThrow()));
                    } else {
                        attemptLater();
                    }
                });
            }
        });
    }

    /** The timeout must not report a refusal while the move is being written. */
    private boolean beginWrite() {
        timer.cancel();
        isWriting = true;
        return !isDecided;
    }

    /** The group cannot move without a loss or a repetition. */
    private void giveUp(Optional<CopyPlan> plan, String reason) {
        if (!order.isForced()) {
            end(MoveOutcome.refused(reason));
        } else if (order.isDryRun()) {
            end(GroupLink.moved(plan, Optional.of(reason)));
        } else {
            force(plan, Optional.of(reason));
        }
    }

    private void force(Optional<CopyPlan> plan, Optional<String> warning) {
        decide();
        link.settle(
                link.move(order.group(), plan, Intent.FORCE),
                result -> callback.accept(
                        result instanceof GroupCopy.Failed failed
                                ? MoveOutcome.refused(failed.reason())
                                : GroupLink.moved(
                                        plan, warning.or(() -> plan.flatMap(each -> Pulls.problemOf(each, result))))),
                failure -> callback.accept(MoveOutcome.refused(failure.getMessage())));
    }

    private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
        link.settle(
                step,
                value -> {
                    if (!isDecided) {
                        next.accept(value);
                    }
                },
                failure -> {
                    if (!isDecided) {
                        giveUp(Optional.empty(), failure.getMessage());
                    }
                });
    }

    private void end(MoveOutcome outcome) {
        decide();
        callback.accept(outcome);
    }

    private void decide() {
        isDecided = true;
        timer.cancel();
    }
}
