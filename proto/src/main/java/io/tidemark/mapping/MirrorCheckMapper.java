package io.tidemark.mapping;

import io.tidemark.model.mirror.MirrorCheck;
import io.tidemark.wire.v1.CheckSourceResponse;

/** The result of a source's check, between value and message. */
public final class MirrorCheckMapper {
    private MirrorCheckMapper() {}

    /** The response that has it. */
    public static CheckSourceResponse toWire(MirrorCheck check) {
        MirrorCheck.Estimate estimate = check.estimate();
        return CheckSourceResponse.newBuilder()
                .setClusterId(check.sourceClusterId())
                .setTopics(check.topics())
                .setPartitions(check.partitions())
                .setSourceBytes(estimate.sourceBytes())
                .setDiskBytes(estimate.diskBytes())
                .setBucketBytes(estimate.bucketBytes())
                .setLargestReplicaBytes(estimate.largestReplicaBytes())
                .setBytesPerSecond(estimate.bytesPerSecond())
                .setCopySeconds(estimate.copySeconds())
                .addAllFindings(check.findings().stream()
                        .map(each -> CheckSourceResponse.Finding.newBuilder()
                                .setVerdict(CheckSourceResponse.Verdict.valueOf("VERDICT_" + each.verdict()))
                                .setArea(each.area())
                                .setMessage(each.message())
                                .addAllSubjects(each.subjects())
                                .setCount(each.count())
                                .build())
                        .toList())
                .build();
    }

    /** A verdict that this version does not know reads as UNKNOWN. */
    public static MirrorCheck fromWire(CheckSourceResponse wire) {
        return new MirrorCheck(
                wire.getClusterId(),
                wire.getTopics(),
                wire.getPartitions(),
                new MirrorCheck.Estimate(
                        wire.getSourceBytes(),
                        wire.getDiskBytes(),
                        wire.getBucketBytes(),
                        wire.getLargestReplicaBytes(),
                        wire.getBytesPerSecond(),
                        wire.getCopySeconds()),
                wire.getFindingsList().stream()
                        .map(each -> new MirrorCheck.Finding(
                                verdict(each.getVerdict()),
                                each.getArea(),
                                each.getMessage(),
                                each.getSubjectsList(),
                                each.getCount()))
                        .toList());
    }

    private static MirrorCheck.Verdict verdict(CheckSourceResponse.Verdict wire) {
        return switch (wire) {
            case VERDICT_BLOCKER -> MirrorCheck.Verdict.BLOCKER;
            case VERDICT_WARNING -> MirrorCheck.Verdict.WARNING;
            case VERDICT_OK -> MirrorCheck.Verdict.OK;
            case VERDICT_UNKNOWN, UNRECOGNIZED -> MirrorCheck.Verdict.UNKNOWN;
        };
    }
}
