package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.Host;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Whom a fault strikes. A schedule names roles, because who has them is known only when the time comes. */
public enum Target {
    /** For a nemesis that is aimed at no host. */
    NOBODY,
    ONE,
    /** The largest minority, and at least one host. */
    MINORITY,
    /** The smallest majority. */
    MAJORITY,
    ALL,
    /** The leader of the round's partition. */
    LEADER,
    /** Every leader of a partition of that partition's topic. */
    LEADERS,
    /** One follower of the round's partition, not the controller if there is a choice. */
    FOLLOWER,
    /** All followers of the round's partition. */
    FOLLOWERS,
    CONTROLLER,
    /** The coordinator of one of the run's groups. */
    COORDINATOR;

    /** Those of the candidates that it means in this view. Where nobody has the role, any one stands in. */
    public List<Host> resolve(
            List<Host> candidates, Metadata view, TopicPartition partition, List<GroupPlan> groups, Random random) {
        List<Host> hosts = new ArrayList<>(candidates);
        Collections.shuffle(hosts, random);
        Metadata.Partition state = view.partition(partition);
        Metadata.Topic topic = view.topics().get(partition.topic());
        Predicate<Host> follows = host ->
                state != null && state.leader() != host.id() && state.replicas().contains(host.id());
        Stream<Host> meant = switch (this) {
            case NOBODY -> Stream.empty();
            case ONE -> hosts.stream().limit(1);
            case MINORITY -> hosts.stream().limit((hosts.size() - 1) / 2);
            case MAJORITY -> hosts.stream().limit(hosts.size() / 2 + 1L);
            case ALL -> hosts.stream();
            case LEADER -> hosts.stream().filter(host -> state != null && state.leader() == host.id());
            case LEADERS ->
                hosts.stream()
                        .filter(host -> topic != null
                                && topic.partitions().values().stream().anyMatch(each -> each.leader() == host.id()));
            case FOLLOWER ->
                candidates.stream()
                        .filter(follows)
                        .sorted(Comparator.comparing(host -> host.id() == view.controllerId()))
                        .limit(1);
            case FOLLOWERS -> hosts.stream().filter(follows);
            case CONTROLLER -> hosts.stream().filter(host -> host.id() == view.controllerId());
            case COORDINATOR ->
                hosts.stream()
                        .filter(host -> groups.stream().anyMatch(group -> group.isCoordinator(host, view)))
                        .limit(1);
        };
        List<Host> found = meant.sorted(Comparator.comparingInt(Host::id)).toList();
        return found.isEmpty() && this != NOBODY ? List.of(hosts.getFirst()) : found;
    }
}
