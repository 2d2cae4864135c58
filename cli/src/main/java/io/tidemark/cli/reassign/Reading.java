package io.tidemark.cli.reassign;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.CopyProgress;
import io.tidemark.client.reassign.CopyRate;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import java.util.List;

/** A report and the time at which its sizes were read. Pure. */
public record Reading(StatusReport report, long atNs) {
    /** Without a rate. */
    public static Reading first(ReassignmentStatus status, ClusterLayout layout, long nowNs) {
        return new Reading(new StatusReport(CopyProgress.of(status, layout), CopyRate.UNKNOWN), nowNs);
    }

    /** The rate starts again if other moves are listed, as they are when the user gains or loses the right to see a topic. */
    public Reading next(ReassignmentStatus status, ClusterLayout layout, long nowNs) {
        if (!moves(status).equals(moves(report.status()))) {
            return first(status, layout, nowNs);
        }
        CopyProgress now = CopyProgress.of(status, layout);
        return new Reading(
                new StatusReport(now, report.rate().next(report.progress(), now, (nowNs - atNs) / 1e9)), nowNs);
    }

    public boolean hasEnded() {
        return report.status().state().hasEnded();
    }

    private static List<PartitionMove> moves(ReassignmentStatus status) {
        return status.moves().stream().map(ReassignmentStatus.Move::move).toList();
    }
}
