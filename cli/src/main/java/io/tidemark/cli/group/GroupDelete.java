package io.tidemark.cli.group;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.QueueProgress;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark group delete}. */
@Command(
        name = "delete",
        description = {
            "Delete a group and its offsets, or only its offsets for one topic.",
            "Refuses a group that has members; with --topic, only if they subscribe to the topic or the group is a queue.",
            "Prompts on a terminal; otherwise requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark group delete billing", "  tidemark group delete billing --topic orders --yes"})
final class GroupDelete extends GroupSubcommand {
    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group = "";

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "delete only the offsets for this topic; default: the whole group")
    private @Nullable String topic;

    @Override
    int run(Admin admin) {
        String subject = (topic == null ? "" : "the offsets for topic " + topic + " of ") + "group " + group;
        String what = "cannot delete " + subject;
        GroupDescription found = require(admin, what, group);
        if (found.members().stream().anyMatch(member -> found.isQueue() || prevents(member))) {
            throw active(what);
        }
        List<GroupOffset> offsets = positions(admin, what, found).values().stream()
                .filter(each -> topic == null || each.partition().topic().equals(topic))
                .toList();
        List<TopicPartition> partitions =
                offsets.stream().map(GroupOffset::partition).toList();
        if (topic != null && offsets.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILED, what + ": it has none", "tidemark group describe lists the group's offsets");
        }
        warnOfDeadLetters(progress(admin, what, found));
        String loss = offsets.isEmpty() ? "" : " It loses its position in " + GroupFormat.partitions(partitions) + ".";
        confirmation.require(group, "This deletes " + subject + "." + loss, "nothing was deleted");
        if (found.isQueue() && topic != null) {
            unlessActive(what, admin.groups().deleteQueueProgress(group, topic, dryRun.effect()));
        } else {
            delete(admin, what, partitions);
        }
        JsonObject json = new JsonObject();
        json.addProperty("group", group);
        json.addProperty("topic", topic);
        json.addProperty("changed", !dryRun.isAsked());
        json.add("offsets", GroupFormat.array(offsets, GroupFormat::json));
        output.output().sentence(json, group, (dryRun.isAsked() ? "would delete " : "deleted ") + subject);
        return ExitCode.OK;
    }

    private void warnOfDeadLetters(List<QueueProgress> progress) {
        long pending = progress.stream()
                .filter(each -> topic == null || each.partition().topic().equals(topic))
                .mapToLong(each -> each.counts().pendingDeadLetters())
                .sum();
        if (pending > 0) {
            output.output().note("warning: given-up records that would never reach the dead-letter topic: " + pending);
        }
    }

    private boolean prevents(GroupDescription.Member member) {
        return topic == null
                || member.topics().contains(topic)
                || member.assignment().stream()
                        .anyMatch(partition -> partition.topic().equals(topic));
    }

    private void delete(Admin admin, String what, List<TopicPartition> partitions) {
        if (topic == null) {
            unlessActive(what, admin.groups().delete(group, dryRun.effect()));
            return;
        }
        SortedMap<TopicPartition, ErrorCode> results =
                unlessActive(what, admin.groups().deleteOffsets(group, partitions, dryRun.effect()));
        if (results.containsValue(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC)) {
            throw active(what);
        }
        if (!refusals(results).isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILED, what + ": " + refusals(results), "tidemark error NAME explains an error");
        }
    }
}
