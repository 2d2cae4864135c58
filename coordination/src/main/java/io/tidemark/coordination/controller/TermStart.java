package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Decision;
import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads whether a restore of ZooKeeper is announced, and commits what {@link RestoreFence} decides before a term begins. The
 * announcement is deleted last, so a successor repeats what a dying controller left undone. Used once, on the session's loop.
 */
final class TermStart {
    private static final Logger LOG = LoggerFactory.getLogger(TermStart.class);
    private static final Duration LONGEST_SURVEY = Duration.ofSeconds(3);

    private final ControllerPorts ports;
    private final Mandate mandate;
    private final SafetyRules rules;
    private ZkResult<ZkNode> announcement = ZkResult.failed(ZkResult.Kind.CONNECTION_LOST);

    /** Sends the read. A session answers in order, so the answer is in before those of a {@link StateLoader} that starts later. */
    TermStart(ControllerPorts ports, Mandate mandate, SafetyRules rules) {
        this.ports = ports;
        this.mandate = mandate;
        this.rules = rules;
        ports.session().get(RestoreNodes.RESTORED, ZkSession.ZkWatch.NONE, answer -> announcement = answer);
    }

    /**
     * For a cold controller, before {@link #prepare}: runs a {@link LogSurvey}, and announces the restore that it finds.
     *
     * @param resign runs after an announcement, whatever its outcome: the next cold controller reads it, or asks again
     * @return stops the survey
     */
    Cancellable survey(ClusterState loaded, Duration sessionTimeout, Runnable proceed, Runnable resign) {
        if (announcement.kind() != ZkResult.Kind.NO_NODE
                || loaded.incarnations().size() <= 1
                || !rules.keeps(SafetyRule.COLD_START_ASKS_LOGS)
                || !rules.keeps(SafetyRule.RESTORE_IS_NOTICED)) {
            proceed.run();
            return () -> {};
        }
        LogSurvey survey = new LogSurvey(ports, loaded, isRestored -> {
            if (isRestored) {
                announce(resign);
            } else {
                proceed.run();
            }
        });
        survey.start(Collections.min(List.of(sessionTimeout.dividedBy(2), LONGEST_SURVEY)));
        return survey::cancel;
    }

    /** Under the mandate: a log may rightly be ahead of what a deposed controller has loaded. */
    private void announce(Runnable done) {
        ports.session().get(ZkPaths.CONTROLLER_EPOCH, ZkSession.ZkWatch.NONE, epoch -> {
            List<ZkOp> operations =
                    new ArrayList<>(RestoreNodes.announce(ClusterMark.NONE, epoch.value(), null, null, rules));
            operations.add(new ZkOp.Delete(ZkPaths.CONTROLLER, ZkSession.ANY_VERSION));
            ports.session().multi(mandate.fenced(operations), answer -> done.run());
        });
    }

    /**
     * Calls exactly one of the two; without writes, before it returns.
     *
     * @param cold as in {@link RestoreFence.Start}
     * @param failed the controller must resign
     */
    void prepare(
            StateStore store,
            ClusterState loaded,
            UnreadableNodes unreadable,
            boolean cold,
            Consumer<Decision> committed,
            Runnable failed) {
        ZkNode node = announcement.value();
        if (node == null && announcement.kind() != ZkResult.Kind.NO_NODE) {
            LOG.warn("cannot read {}: {}", RestoreNodes.RESTORED, announcement.kind());
            failed.run();
            return;
        }
        // A node with any content announces a restore, so that one made in ZooKeeper's shell does too.
        Optional<ClusterMark> restored = Optional.ofNullable(node)
                .map(found -> RestoreNodes.decode(RestoreNodes.RESTORED, found)
                        .toOptional()
                        .orElse(ClusterMark.NONE))
                .map(unreadable::usable);
        // A floor cannot be lowered again, so a clock that is disputed must not raise it.
        RestoreFence.Start start = new RestoreFence.Start(
                ports.clock().earliestWallMs(), cold, restored, ports.clock().latestWallMs());
        Decision decision = RestoreFence.decide(loaded, start, rules);
        Runnable done = () -> committed.accept(decision);
        store.commit(decision.writes(), outcome -> {
            if (outcome != StateStore.Outcome.COMMITTED) {
                failed.run();
            } else if (node == null) {
                done.run();
            } else {
                ZkOp delete = new ZkOp.Delete(RestoreNodes.RESTORED, node.stat().version());
                ports.session().multi(mandate.fenced(List.of(delete)), answer -> (answer.isOk() ? done : failed).run());
            }
        });
    }
}
