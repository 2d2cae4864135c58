package io.tidemark.cli.console.mirrors;

import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.mirror.LinkSurvey;
import io.tidemark.cli.mirror.PartitionRow;
import io.tidemark.cli.mirror.TopicRow;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Units;
import io.tidemark.model.mirror.BrokerMirrors.Problem;
import io.tidemark.model.mirror.MirrorLink;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The model of the template {@code mirrors}. Pure.
 *
 * @param silent the ids of the brokers that have not responded; empty if all have
 * @param topics those on this page; the most urgent come first
 */
record MirrorView(
        String silent,
        List<LinkRow> links,
        List<Topic> topics,
        Pager pager,
        List<Problem> problems,
        Pager problemPager) {
    record LinkRow(String name, String source, Status status, String topics, String lag, String age, String throttle) {}

    record Topic(
            String name,
            Link page,
            String link,
            Status status,
            String reason,
            String partitions,
            String lag,
            String age,
            String skipped) {}

    static MirrorView of(Request request, LinkSurvey survey) {
        List<TopicRow> topics = survey.links().stream()
                .flatMap(link -> link.topics().stream())
                .collect(Collectors.groupingBy(topic -> topic.worst().state(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(List::stream)
                .toList();
        List<Problem> problems = survey.links().stream()
                .flatMap(link -> link.problems().stream())
                .toList();
        Pager pager = Pager.of(request, "page", Pager.ROWS, topics.size());
        Pager problemPager = Pager.of(request, "problems", Pager.ROWS, problems.size());
        return new MirrorView(
                survey.silent().keySet().stream().map(String::valueOf).collect(Collectors.joining(", ")),
                survey.links().stream().map(MirrorView::row).toList(),
                pager.slice(topics).stream().map(MirrorView::row).toList(),
                pager,
                problemPager.slice(problems),
                problemPager);
    }

    private static LinkRow row(LinkSurvey.Link each) {
        MirrorLink link = each.link();
        List<PartitionRow> mirrors =
                each.partitions().filter(row -> row.agreed().isMirror()).toList();
        TopicRow all = new TopicRow(link.name(), mirrors);
        Status status = mirrors.isEmpty()
                ? Status.neutral(link.isPaused() ? "Paused" : "No mirrors")
                : status(all.worst().state());
        return new LinkRow(
                link.name(),
                link.sourceClusterId(),
                status,
                Units.count(each.topics().size()),
                count(all.lagOffsets()),
                time(all.age()),
                link.bytesPerSecond() == 0 ? "none" : Figures.bytesPerSecond((double) link.bytesPerSecond()));
    }

    private static Topic row(TopicRow topic) {
        PartitionRow worst = topic.worst();
        return new Topic(
                topic.name(),
                Section.topic(topic.name()),
                worst.agreed().link(),
                status(worst.state()),
                worst.state().isTrouble() ? PartitionName.of(worst.name()) + ": " + worst.reason() : "",
                Units.count(topic.partitions().size()),
                count(topic.lagOffsets()),
                time(topic.age()),
                Units.count(topic.skippedOffsets()));
    }

    private static Status status(PartitionRow.State state) {
        return switch (state) {
            case STOPPED -> Status.bad("Stopped");
            case UNKNOWN -> Status.warning("Unknown");
            case RESETTING -> Status.busy("Resetting");
            case WAITING -> Status.warning("Waiting");
            case PAUSED -> Status.neutral("Paused");
            case COPYING -> Status.good("Copying");
            case FAILED_OVER -> Status.neutral("Failed over");
            case PROMOTED -> Status.neutral("Promoted");
        };
    }

    private static String count(Optional<Long> value) {
        return value.map(Units::count).orElse(Figures.UNKNOWN);
    }

    private static String time(Optional<Duration> age) {
        return age.map(known -> Units.seconds(known.toSeconds())).orElse(Figures.UNKNOWN);
    }
}
