package io.tidemark.server.api.mapping;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.wire.internal.v1.ReportMirrorsRequest;
import java.util.List;
import java.util.Optional;

/** What the leaders of mirrors ask of the controller, between values and messages. */
public final class MirrorReportMapper {
    private MirrorReportMapper() {}

    public static ReportMirrorsRequest toWire(int brokerId, List<MirrorReport> reports) {
        return ReportMirrorsRequest.newBuilder()
                .setBrokerId(brokerId)
                .addAllReports(reports.stream().map(MirrorReportMapper::toWire).toList())
                .build();
    }

    /**
     * Leaves out the reports of a newer version, so that they do not hold up the others.
     *
     * @throws IllegalArgumentException if a report is malformed
     */
    public static List<MirrorReport> fromWire(ReportMirrorsRequest wire) {
        return wire.getReportsList().stream()
                .flatMap(each -> request(each).stream()
                        .map(request -> new MirrorReport(
                                TopicId.parse(each.getTopicId()),
                                new TopicPartition(each.getTopic(), each.getPartition()),
                                each.getLeaderEpoch(),
                                request)))
                .toList();
    }

    private static io.tidemark.wire.internal.v1.MirrorReport toWire(MirrorReport report) {
        var wire = io.tidemark.wire.internal.v1.MirrorReport.newBuilder()
                .setTopic(report.partition().topic())
                .setPartition(report.partition().partition())
                .setTopicId(report.topicId().toString())
                .setLeaderEpoch(report.leaderEpoch());
        switch (report.request()) {
            case MirrorReport.Stop stop -> wire.setStop(stop.reason());
            case MirrorReport.RaiseEpoch raise -> wire.setRaiseEpoch(raise.atLeast());
            case MirrorReport.StartAt start ->
                wire.getStartAtBuilder().setOffset(start.offset()).setSkippedOffsets(start.skippedOffsets());
            case MirrorReport.ResetDone done -> wire.setResetDone(done.partitionEpoch());
            case MirrorReport.CaughtUp caughtUp -> wire.setCaughtUpMs(caughtUp.wallMs());
        }
        return wire.build();
    }

    private static Optional<MirrorReport.Request> request(io.tidemark.wire.internal.v1.MirrorReport wire) {
        return switch (wire.getRequestCase()) {
            case STOP -> Optional.of(new MirrorReport.Stop(wire.getStop()));
            case RAISE_EPOCH -> Optional.of(new MirrorReport.RaiseEpoch(wire.getRaiseEpoch()));
            case START_AT ->
                Optional.of(new MirrorReport.StartAt(
                        wire.getStartAt().getOffset(), wire.getStartAt().getSkippedOffsets()));
            case RESET_DONE -> Optional.of(new MirrorReport.ResetDone(wire.getResetDone()));
            case CAUGHT_UP_MS -> Optional.of(new MirrorReport.CaughtUp(wire.getCaughtUpMs()));
            case REQUEST_NOT_SET -> Optional.empty();
        };
    }
}
