package io.tidemark.coordination.controller;

import io.tidemark.coordination.broker.PeerIdentifier;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.Command;
import io.tidemark.coordination.cluster.LogEnd;
import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.controller.BrokerCommands.LogQuery;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the commands of committed decisions; what comes back becomes an event of the same term. */
final class CommandRunner {
    static final Comparator<Command.TimerKey> TIMER_ORDER =
            Comparator.comparing(Command.TimerKey::purpose).thenComparingInt(Command.TimerKey::brokerId);

    private static final Logger LOG = LoggerFactory.getLogger(CommandRunner.class);

    private final ControllerPorts ports;
    private final Term term;

    CommandRunner(ControllerPorts ports, Term term) {
        this.ports = ports;
        this.term = term;
    }

    void run(Command command) {
        switch (command) {
            case Command.PushChanges push -> term.pushes().changes(push.partitions(), push.deletedTopics());
            case Command.PushFull push -> {
                BrokerRegistration broker = term.committed().reachable().get(push.brokerId());
                if (broker != null) {
                    term.pushes().full(broker);
                }
            }
            case Command.Identify identify -> identify(identify.at());
            case Command.DescribeLogEnds describe -> describe(describe);
            case Command.StartTimer timer -> term.startTimer(timer);
            case Command.CancelTimer timer -> term.cancelTimer(timer.key());
            case Command.Disconnect disconnect -> {
                term.pushes().end(disconnect.brokerId());
                ports.commands().disconnect(disconnect.brokerId());
            }
            case Command.Deregister broker ->
                // If the connection is lost the term ends, and the next one finds the node again.
                ports.session().delete(ZkPaths.broker(broker.brokerId()), ZkSession.ANY_VERSION, deleted -> {});
            case Command.Resign _ -> term.resign();
            case Command.Reply reply -> term.reply(reply.token(), reply.answer());
            default -> throw new IllegalStateException("unsupported command " + command);
        }
    }

    private void identify(BrokerRegistration at) {
        ports.commands()
                .identify(
                        at,
                        identity -> event(
                                new ClusterEvent.IdentifyAnswered(at.id(), at.brokerEpoch(), nonce(at, identity))));
    }

    private OptionalLong nonce(BrokerRegistration asked, PeerIdentifier.@Nullable Identity identity) {
        if (identity == null
                || identity.brokerId() != asked.id()
                || !identity.clusterId().equals(ports.clusterId())) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(identity.processNonce());
    }

    private void describe(Command.DescribeLogEnds command) {
        List<LogQuery> queries = new ArrayList<>();
        command.logs().forEach((partition, id) -> queries.add(new LogQuery(id, partition)));
        BrokerRegistration of = command.of();
        if (!term.pushes().hasApplied(of) && command.logs().keySet().stream().anyMatch(this::isFenced)) {
            // Until it has applied the fence, the broker may lead under an earlier state, and its log may still grow.
            event(new ClusterEvent.LogEndsAnswered(command.round(), of.id(), of.brokerEpoch(), null));
            return;
        }
        ports.commands()
                .describeLogEnds(
                        of,
                        queries,
                        answer -> event(new ClusterEvent.LogEndsAnswered(
                                command.round(), of.id(), of.brokerEpoch(), ends(of, answer))));
    }

    private boolean isFenced(TopicPartition partition) {
        VersionedState known = term.committed().partition(partition);
        return known != null && RestoreFence.isFenced(known.state());
    }

    /** Of a partition that the cluster does not know, only a log that is present is reported. */
    private @Nullable SortedMap<TopicPartition, LogEnd> ends(
            BrokerRegistration asked, BrokerCommands.@Nullable LogEnds answer) {
        if (answer == null || answer.brokerEpoch() != asked.brokerEpoch()) {
            LOG.warn("an election waits for broker {}, which has not sent its log end offsets", asked.id());
            return null;
        }
        SortedMap<TopicPartition, LogEnd> ends = new TreeMap<>();
        answer.ends().stream()
                .filter(end -> end.present() || term.committed().partition(end.partition()) != null)
                .forEach(end -> ends.put(
                        end.partition(),
                        new LogEnd(
                                end.present() ? end.lastEpoch() : LogEnd.EMPTY.lastEpoch(),
                                end.present() ? end.logEndOffset() : LogEnd.EMPTY.endOffset(),
                                answer.epochCeiling(),
                                end.history())));
        return ends;
    }

    private void event(ClusterEvent event) {
        ports.loop().execute(() -> term.handle(event));
    }
}
