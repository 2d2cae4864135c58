package io.tidemark.mapping;

import io.tidemark.model.Finding;
import io.tidemark.wire.v1.DescribeHealthResponse;
import io.tidemark.wire.v1.FindingKind;
import io.tidemark.wire.v1.HealthFinding;
import java.util.List;

/** A broker's findings, between values and messages. Pure. */
public final class FindingsMapper {
    private FindingsMapper() {}

    /** The response with these findings. */
    public static DescribeHealthResponse toWire(List<Finding> findings) {
        DescribeHealthResponse.Builder response = DescribeHealthResponse.newBuilder();
        for (Finding finding : findings) {
            response.addFindings(HealthFinding.newBuilder()
                    .setKind(toWire(finding.kind()))
                    .setSubject(finding.subject())
                    .setText(finding.text()));
        }
        return response.build();
    }

    /** The findings of a response. */
    public static List<Finding> fromWire(DescribeHealthResponse response) {
        return response.getFindingsList().stream()
                .map(finding -> new Finding(fromWire(finding.getKind()), finding.getSubject(), finding.getText()))
                .toList();
    }

    private static FindingKind toWire(Finding.Kind kind) {
        return switch (kind) {
            case CLOCK_DISAGREES -> FindingKind.FINDING_KIND_CLOCK_DISAGREES;
            case LIMIT_REACHED -> FindingKind.FINDING_KIND_LIMIT_REACHED;
            case HANGING_TRANSACTION -> FindingKind.FINDING_KIND_HANGING_TRANSACTION;
            case COORDINATOR_UNAVAILABLE -> FindingKind.FINDING_KIND_COORDINATOR_UNAVAILABLE;
            case WEAK_INTERNAL_TOPIC -> FindingKind.FINDING_KIND_WEAK_INTERNAL_TOPIC;
            case REPLACED_INTERNAL_TOPIC -> FindingKind.FINDING_KIND_REPLACED_INTERNAL_TOPIC;
            case TOKEN_KEYS_UNAVAILABLE -> FindingKind.FINDING_KIND_TOKEN_KEYS_UNAVAILABLE;
            case LISTENER_MISSING -> FindingKind.FINDING_KIND_LISTENER_MISSING;
            case TIER_STORE_FAILING -> FindingKind.FINDING_KIND_TIER_STORE_FAILING;
            case TIER_STORE_UNINITIALIZED -> FindingKind.FINDING_KIND_TIER_STORE_UNINITIALIZED;
            case TIER_STUCK -> FindingKind.FINDING_KIND_TIER_STUCK;
            case TIER_FENCED -> FindingKind.FINDING_KIND_TIER_FENCED;
            case TIER_WAITING -> FindingKind.FINDING_KIND_TIER_WAITING;
            case TIER_UPLOAD_LAG -> FindingKind.FINDING_KIND_TIER_UPLOAD_LAG;
            case TIER_OLD_PURGE -> FindingKind.FINDING_KIND_TIER_OLD_PURGE;
            case TIER_NO_STORE -> FindingKind.FINDING_KIND_TIER_NO_STORE;
            case MIRROR_STOPPED -> FindingKind.FINDING_KIND_MIRROR_STOPPED;
            case MIRROR_SKIPPED -> FindingKind.FINDING_KIND_MIRROR_SKIPPED;
            case MIRROR_STALLED -> FindingKind.FINDING_KIND_MIRROR_STALLED;
            case MIRROR_PROBLEM -> FindingKind.FINDING_KIND_MIRROR_PROBLEM;
            case MIRROR_SOURCE_IN_USE -> FindingKind.FINDING_KIND_MIRROR_SOURCE_IN_USE;
            case OTHER -> FindingKind.FINDING_KIND_UNSPECIFIED;
        };
    }

    private static Finding.Kind fromWire(FindingKind kind) {
        return switch (kind) {
            case FINDING_KIND_CLOCK_DISAGREES -> Finding.Kind.CLOCK_DISAGREES;
            case FINDING_KIND_LIMIT_REACHED -> Finding.Kind.LIMIT_REACHED;
            case FINDING_KIND_HANGING_TRANSACTION -> Finding.Kind.HANGING_TRANSACTION;
            case FINDING_KIND_COORDINATOR_UNAVAILABLE -> Finding.Kind.COORDINATOR_UNAVAILABLE;
            case FINDING_KIND_WEAK_INTERNAL_TOPIC -> Finding.Kind.WEAK_INTERNAL_TOPIC;
            case FINDING_KIND_REPLACED_INTERNAL_TOPIC -> Finding.Kind.REPLACED_INTERNAL_TOPIC;
            case FINDING_KIND_TOKEN_KEYS_UNAVAILABLE -> Finding.Kind.TOKEN_KEYS_UNAVAILABLE;
            case FINDING_KIND_LISTENER_MISSING -> Finding.Kind.LISTENER_MISSING;
            case FINDING_KIND_TIER_STORE_FAILING -> Finding.Kind.TIER_STORE_FAILING;
            case FINDING_KIND_TIER_STORE_UNINITIALIZED -> Finding.Kind.TIER_STORE_UNINITIALIZED;
            case FINDING_KIND_TIER_STUCK -> Finding.Kind.TIER_STUCK;
            case FINDING_KIND_TIER_FENCED -> Finding.Kind.TIER_FENCED;
            case FINDING_KIND_TIER_WAITING -> Finding.Kind.TIER_WAITING;
            case FINDING_KIND_TIER_UPLOAD_LAG -> Finding.Kind.TIER_UPLOAD_LAG;
            case FINDING_KIND_TIER_OLD_PURGE -> Finding.Kind.TIER_OLD_PURGE;
            case FINDING_KIND_TIER_NO_STORE -> Finding.Kind.TIER_NO_STORE;
            case FINDING_KIND_MIRROR_STOPPED -> Finding.Kind.MIRROR_STOPPED;
            case FINDING_KIND_MIRROR_SKIPPED -> Finding.Kind.MIRROR_SKIPPED;
            case FINDING_KIND_MIRROR_STALLED -> Finding.Kind.MIRROR_STALLED;
            case FINDING_KIND_MIRROR_PROBLEM -> Finding.Kind.MIRROR_PROBLEM;
            case FINDING_KIND_MIRROR_SOURCE_IN_USE -> Finding.Kind.MIRROR_SOURCE_IN_USE;
            case FINDING_KIND_UNSPECIFIED, UNRECOGNIZED -> Finding.Kind.OTHER;
        };
    }
}
