package io.tidemark.cli.group;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.PropertyTable;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.QueueProgress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark group describe}. */
@Command(
        name = "describe",
        description = "Show a group's members, their partitions, and its offsets or a queue's progress.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark group describe billing", "  tidemark group describe billing -o json"})
final class GroupDescribe extends GroupSubcommand {
    @Mixin
    private ReportOption output = new ReportOption();

    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group = "";

    @Override
    int run(Admin admin) {
        String what = "cannot describe group " + group;
        GroupDescription found = require(admin, what, group);
        print(output.output(), found, offsets(admin, what, group).values(), progress(admin, what, found));
        return ExitCode.OK;
    }

    static void print(
            Output out, GroupDescription group, Collection<GroupOffset> offsets, List<QueueProgress> progress) {
        GroupDescription.Summary summary = group.summary();
        JsonObject json = GroupFormat.json(summary);
        json.addProperty("epoch", group.epoch());
        json.addProperty("assignor", group.assignor());
        json.add("members", GroupFormat.array(group.members(), GroupDescribe::json));
        json.add("offsets", GroupFormat.array(offsets, GroupDescribe::json));
        if (group.isQueue()) {
            json.add("progress", GroupFormat.array(progress, GroupDescribe::json));
        }
        out.facts(
                json,
                new PropertyTable(GroupFormat.text(summary.group()))
                        .with("group", GroupFormat.text(summary.group()))
                        .with("state", Output.word(summary.state()))
                        .with("protocol", Output.word(summary.protocol()))
                        .with("type", GroupFormat.text(summary.protocolType()))
                        .with("assignor", GroupFormat.text(group.assignor()))
                        .with(
                                summary.protocol() == GroupDescription.Protocol.CLASSIC ? "generation" : "epoch",
                                group.epoch())
                        .with("members", group.members().size()));
        section(out, members(group), group.members());
        section(out, progressListing(), progress);
        section(out, offsets(offsets), offsets);
        offsets.stream()
                .map(GroupOffset::link)
                .filter(link -> !link.isEmpty())
                .distinct()
                .forEach(link -> out.remark("Link " + link
                        + " copies offsets from its source until the group moves: when a consumer joins here, or by"
                        + " tidemark mirror move-group."));
    }

    private static Listing<GroupOffset> offsets(Collection<GroupOffset> offsets) {
        Listing<GroupOffset> listing = Listing.<GroupOffset>of(
                        GroupDescribe::json, each -> PartitionName.of(each.partition()))
                .text("PARTITION", each -> PartitionName.of(each.partition()))
                .number("OFFSET", GroupOffset::offset)
                .text(
                        "COMMITTED AT",
                        each -> Instant.ofEpochMilli(each.commitTimeMs())
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString())
                .text("METADATA", each -> GroupFormat.text(each.metadata()));
        return offsets.stream().allMatch(each -> each.link().isEmpty())
                ? listing
                : listing.text("COPIED BY", each -> GroupFormat.text(each.link()));
    }

    private static Listing<QueueProgress> progressListing() {
        Listing<QueueProgress> offsets = Listing.<QueueProgress>of(
                        GroupDescribe::json, each -> PartitionName.of(each.partition()))
                .text("PARTITION", each -> PartitionName.of(each.partition()))
                .amount("START", each -> GroupFormat.number(ifSet(each.startOffset())))
                .amount("NEXT", each -> GroupFormat.number(ifSet(each.nextOffset())));
        return GroupFormat.withCounts(offsets, each -> Optional.of(each.counts()))
                .number("PENDING DEAD LETTERS", each -> each.counts().pendingDeadLetters());
    }

    private static @Nullable Long ifSet(long offset) {
        return offset < 0 ? null : offset;
    }

    private static <T> void section(Output out, Listing<T> listing, Collection<T> items) {
        if (!out.isForPrograms() && !items.isEmpty()) {
            out.remark("");
            out.list(listing, items);
        }
    }

    private static Listing<GroupDescription.Member> members(GroupDescription group) {
        Listing<GroupDescription.Member> listing = Listing.<GroupDescription.Member>of(
                        GroupDescribe::json, each -> GroupFormat.text(each.memberId()))
                .text("MEMBER", each -> GroupFormat.text(each.memberId()))
                .text("INSTANCE", each -> GroupFormat.text(each.instanceId()))
                .text("CLIENT", each -> GroupFormat.text(each.clientId()))
                .text("HOST", each -> GroupFormat.text(each.host()))
                .text(
                        "SUBSCRIPTION",
                        each -> GroupFormat.text(
                                each.pattern().isEmpty()
                                        ? String.join(",", each.topics())
                                        : "/" + each.pattern() + "/"))
                .text("ASSIGNMENT", each -> GroupFormat.partitions(each.assignment()));
        if (group.members().stream().anyMatch(GroupDescription.Member::isGuest)) {
            listing = listing.text("PROTOCOL", each -> each.isGuest() ? "classic" : "consumer");
        }
        return group.summary().state() == GroupDescription.State.RECONCILING
                ? listing.text("TARGET", each -> GroupFormat.partitions(each.target()))
                : listing;
    }

    private static JsonObject json(GroupDescription.Member member) {
        JsonObject json = new JsonObject();
        json.addProperty("memberId", member.memberId());
        json.addProperty("instanceId", member.instanceId());
        json.addProperty("clientId", member.clientId());
        json.addProperty("host", member.host());
        json.addProperty("epoch", member.epoch());
        json.add("topics", GroupFormat.array(member.topics(), JsonPrimitive::new));
        json.addProperty("pattern", member.pattern());
        json.add("assignment", GroupFormat.array(member.assignment(), GroupFormat::json));
        json.add("target", GroupFormat.array(member.target(), GroupFormat::json));
        if (member.isGuest()) {
            json.addProperty("protocol", "classic");
        }
        return json;
    }

    private static JsonObject json(QueueProgress progress) {
        JsonObject json = GroupFormat.json(progress.partition());
        json.addProperty("topicId", progress.topicId());
        json.addProperty("startOffset", ifSet(progress.startOffset()));
        json.addProperty("nextOffset", ifSet(progress.nextOffset()));
        GroupFormat.add(json, progress.counts());
        return json;
    }

    private static JsonObject json(GroupOffset offset) {
        JsonObject json = GroupFormat.json(offset);
        json.addProperty("commitTimeMs", offset.commitTimeMs());
        if (!offset.link().isEmpty()) {
            json.addProperty("copiedBy", offset.link());
        }
        return json;
    }
}
