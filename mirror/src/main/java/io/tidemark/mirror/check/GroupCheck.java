package io.tidemark.mirror.check;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.mirror.sync.InTurn;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The groups in the scope whose positions would not carry over.
 *
 * @param onGroup hears of each group in the scope
 */
record GroupCheck(Inspection inspection, Consumer<String> onGroup) {
    /** A response has each member's subscription and assignment. */
    private static final int GROUPS_PER_REQUEST = 100;

    CompletableFuture<Void> run() {
        return inspection.atEachBroker(
                Area.GROUPS,
                "the groups of a broker",
                broker -> inspection
                        .source()
                        .call(broker, ListGroupsMessages.API, new ListGroupsMessages.Request(List.of(), List.of()))
                        .thenCompose(response -> {
                            Inspection.require(response.errorCode(), "DESCRIBE");
                            List<ListGroupsMessages.Group> groups = response.groups().stream()
                                    .filter(group -> inspection.scope().hasGroup(group.groupId()))
                                    .toList();
                            groups.forEach(this::judgeType);
                            groups.forEach(group -> onGroup.accept(group.groupId()));
                            return InTurn.slices(groups, GROUPS_PER_REQUEST, slice -> inspect(broker, slice));
                        }));
    }

    private void judgeType(ListGroupsMessages.Group group) {
        if (hasType(group, "streams")) {
            String text =
                    "the streams protocol does not exist here; run these applications with group.protocol=classic";
            inspection.findings().addGroup(Verdict.WARNING, Area.GROUPS, text, group.groupId());
        }
    }

    private static boolean hasType(ListGroupsMessages.Group group, String type) {
        return type.equalsIgnoreCase(group.groupType().isEmpty() ? group.protocolType() : group.groupType());
    }

    private CompletableFuture<Void> inspect(int broker, List<ListGroupsMessages.Group> groups) {
        List<String> queues = groups.stream()
                .filter(group -> hasType(group, "share"))
                .map(ListGroupsMessages.Group::groupId)
                .toList();
        return new QueueCheck(inspection).run(broker, queues).thenCompose(done -> describe(broker, groups));
    }

    private CompletableFuture<Void> describe(int broker, List<ListGroupsMessages.Group> groups) {
        List<String> ids =
                groups.stream().map(ListGroupsMessages.Group::groupId).toList();
        String text = "the link's user lacks DESCRIBE on the group, so its offsets are not copied";
        return inspection
                .source()
                .call(broker, DescribeGroupsMessages.API, new DescribeGroupsMessages.Request(ids, false))
                .thenAccept(response -> response.groups().stream()
                        .filter(group -> group.errorCode() == KafkaError.GROUP_AUTHORIZATION_FAILED)
                        .forEach(group ->
                                inspection.findings().addGroup(Verdict.WARNING, Area.RIGHTS, text, group.groupId())));
    }
}
