package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.view.Bar;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.reassign.PlanFormat;
import io.tidemark.cli.reassign.StatusReport;
import io.tidemark.cli.support.Units;
import io.tidemark.client.reassign.CopyProgress;
import io.tidemark.model.ReassignmentStatus;

/** How far a reassignment is, in the list and on its page. Bytes that are not known are shown as such, never as 0. Pure. */
record Summary(StatusReport report) {
    String id() {
        return report.status().id();
    }

    Link link() {
        return MoveLinks.of(MoveLinks.REASSIGNMENT, id());
    }

    Status status() {
        return States.of(report.status().state());
    }

    boolean hasEnded() {
        return report.status().state().hasEnded();
    }

    String owner() {
        return report.status().owner();
    }

    String acceptedAt() {
        return Figures.time(report.status().acceptedAtMs());
    }

    String throttle() {
        return PlanFormat.throttle(report.status().throttleBytesPerSecond());
    }

    String partitions() {
        return Units.count(StatusReport.done(report.status())) + " of "
                + Units.count(report.status().moves().size());
    }

    /** Empty if no move is blocked. */
    String blocked() {
        long count = report.status().moves().stream()
                .filter(move -> move.step() == ReassignmentStatus.Step.BLOCKED)
                .count();
        return count == 0 ? "" : Figures.count(count, "move");
    }

    String bytes() {
        CopyProgress progress = report.progress();
        if (hasEnded()) {
            return Units.bytes(progress.totalBytes());
        }
        return progress.isKnown()
                ? Units.bytes(progress.totalBytes() - progress.bytesLeft()) + " of "
                        + Units.bytes(progress.totalBytes())
                : Figures.UNKNOWN;
    }

    /** Of the bytes while they tell anything, else of the partitions. */
    Bar bar() {
        CopyProgress progress = report.progress();
        return hasEnded() || !progress.isKnown() || progress.totalBytes() == 0
                ? Bar.of(
                        (double) StatusReport.done(report.status()),
                        report.status().moves().size())
                : Bar.of((double) (progress.totalBytes() - progress.bytesLeft()), (double) progress.totalBytes());
    }

    String percent() {
        return (long) bar().percent() + " %";
    }

    String rate() {
        return report.rate().seconds() == 0
                ? Figures.UNKNOWN
                : Figures.bytesPerSecond((double) report.rate().bytesPerSecond());
    }

    String timeLeft() {
        return report.rate().etaSeconds(report.progress()).map(Units::seconds).orElse(Figures.UNKNOWN);
    }

    /** Why the time left is not known; empty if it is. */
    String whyNoTime() {
        if (report.rate().etaSeconds(report.progress()).isPresent()) {
            return "";
        } else if (!report.progress().isKnown()) {
            return "a leader does not respond";
        } else if (report.status().state() != ReassignmentStatus.State.RUNNING) {
            return "it is not running";
        } else if (report.progress().bytesLeft() == 0) {
            return "nothing is left to copy";
        } else if (report.rate().seconds() == 0) {
            return "measuring the rate";
        }
        return report.rate().bytesPerSecond() == 0 ? "nothing is being copied" : "producers add as much as is copied";
    }
}
