package io.tidemark.cli.autopilot;

import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.Obstacle;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.AutopilotStatus.Verdict;
import java.util.List;
import java.util.stream.Stream;

/** What an autopilot may report. */
public final class Statuses {
    private Statuses() {}

    /** @param text in every place where a broker's message may quote a user */
    public static AutopilotStatus troubled(String text) {
        return new AutopilotStatus(
                Mode.REPAIR,
                60_000,
                List.of(new Hold("broker-down", false, "down " + text, "start " + text)),
                List.of(
                        new DutyStatus(
                                Duty.REBUILD,
                                State.STUCK,
                                "gone " + text,
                                "add " + text,
                                0,
                                List.of(new Obstacle("t", "t/0 " + text))),
                        new DutyStatus(Duty.FILL, State.ADVISED, "empty", "", 1_200, List.of()),
                        new DutyStatus(Duty.LOAD, State.HELD, "hot", "start " + text, 1, List.of())),
                List.of(
                        new Verdict(2, Verdict.Kind.SLOW, true, "late " + text),
                        new Verdict(3, Verdict.Kind.SILENT, false, "mute")),
                List.of(),
                List.of(
                        new Decision(9_000, 0, "slow", "2", "late", "demoted"),
                        new Decision(1_000, 5_000, "disk", "a&1", "full " + text, "done")));
    }

    public static AutopilotStatus unableToRead() {
        DutyStatus stuck = new DutyStatus(Duty.REBUILD, State.STUCK, "small heap", "raise it", 0, List.of());
        return new AutopilotStatus(Mode.ON, 0, List.of(), List.of(stuck), List.of(), List.of(), List.of());
    }

    public static AutopilotStatus calm(Mode mode, long readAtMs) {
        List<DutyStatus> duties = Stream.of(Duty.values())
                .map(duty -> new DutyStatus(duty, State.FINE, "", "", 0, List.of()))
                .toList();
        return new AutopilotStatus(mode, readAtMs, List.of(), duties, List.of(), List.of(), List.of());
    }
}
