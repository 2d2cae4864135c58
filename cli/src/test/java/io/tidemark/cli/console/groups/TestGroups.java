package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.group.LagReport;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupList;
import io.tidemark.client.admin.PartitionLag;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class TestGroups {
    static final String ODD = "<i>a&b/..\u202e";

    private TestGroups() {}

    static GroupDescription.Summary summary(String id) {
        return new GroupDescription.Summary(
                id, GroupDescription.Protocol.CONSUMER, "consumer", GroupDescription.State.STABLE);
    }

    static GroupList list(String... ids) {
        return new GroupList(Stream.of(ids).map(TestGroups::summary).toList(), List.of(), true);
    }

    static GroupList incomplete(String... ids) {
        return new GroupList(list(ids).groups(), List.of("broker 2: loading"), true);
    }

    static Group group(String id, PartitionLag... lags) {
        return group(id, List.of(), List.of(lags));
    }

    static Group group(String id, List<GroupDescription.Member> members, List<PartitionLag> lags) {
        GroupDescription description = new GroupDescription(summary(id), 1, "uniform", members);
        return new Group(description, LagReport.of(description, lags).rows());
    }

    /** It owns these partitions of orders. */
    static GroupDescription.Member member(String name, int... partitions) {
        TreeSet<TopicPartition> owned = new TreeSet<>();
        IntStream.of(partitions).forEach(number -> owned.add(new TopicPartition("orders", number)));
        return new GroupDescription.Member(
                "member-" + name,
                "instance-" + name,
                "client-" + name,
                "192.0.2.7",
                1,
                List.of("orders"),
                "",
                owned,
                owned);
    }

    /** Committed at 100. */
    static PartitionLag lag(String topic, int partition, long records, long ms) {
        return new PartitionLag(
                new TopicPartition(topic, partition), ErrorCode.NONE, 100, 0, 100 + records, records, ms);
    }

    static PartitionLag offline(int partition) {
        return new PartitionLag(
                new TopicPartition("orders", partition), ErrorCode.LEADER_NOT_AVAILABLE, 100, -1, -1, -1, -1);
    }

    static Request request(String path, String query) {
        return Request.of(Request.Method.GET, path, query);
    }

    /** What a reader sees, on one line. */
    static String text(String html) {
        return html.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ");
    }
}
