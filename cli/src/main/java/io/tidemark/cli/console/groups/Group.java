package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.group.LagReport;
import io.tidemark.cli.support.Output;
import io.tidemark.client.admin.GroupDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** One reading of a group: its members, and its lag in each partition. */
record Group(GroupDescription description, List<LagReport.Row> partitions) {
    String id() {
        return description.summary().group();
    }

    /** For each topic that it has offsets in, owns a part of, or subscribes to. */
    Map<String, Lag> lagByTopic() {
        Map<String, Lag> lags = new HashMap<>();
        partitions.stream()
                .collect(Collectors.groupingBy(row -> row.partition().topic()))
                .forEach((topic, rows) -> lags.put(topic, Lag.of(rows)));
        description.members().stream()
                .flatMap(member -> member.topics().stream())
                .forEach(topic -> lags.computeIfAbsent(topic, _ -> Lag.of(List.of())));
        return lags;
    }

    /** Offsets can be stored under the empty id, which would leave nothing to read or click. */
    static String title(String id) {
        return id.isBlank() ? "\"" + id + "\"" : id;
    }

    static Status status(GroupDescription.Summary group) {
        return switch (group.state()) {
            case STABLE -> Status.good("Stable");
            case EMPTY -> Status.neutral("Empty");
            case PREPARING_REBALANCE -> Status.busy("Preparing rebalance");
            case COMPLETING_REBALANCE -> Status.busy("Completing rebalance");
            case ASSIGNING -> Status.busy("Assigning");
            case RECONCILING -> Status.busy("Reconciling");
            case UNKNOWN -> Status.neutral("Unknown");
        };
    }

    /** With the type of a group that is not one of consumers, such as Kafka Connect's. */
    static String protocol(GroupDescription.Summary group) {
        String type = group.protocol() == GroupDescription.Protocol.SHARE ? "queue" : group.protocolType();
        return Output.word(group.protocol()) + (type.isEmpty() || type.equals("consumer") ? "" : " (" + type + ")");
    }
}
