package io.tidemark.cli.autopilot;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.reassign.PlanFormat;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.AutopilotStatus.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The autopilot's status and decisions, as text and as JSON. Pure. */
public final class AutopilotReport {
    public static final Listing<Decision> HISTORY = Listing.<Decision>of(AutopilotReport::decision, Decision::subject)
            .text("TIME", each -> PlanFormat.time(each.atMs()))
            .text("ACTION", Decision::action)
            .text("SUBJECT", AutopilotReport::subject)
            .text("OUTCOME", Decision::outcome)
            .text("REASON", Decision::reason);

    private static final Listing<DutyStatus> DUTIES = Listing.<DutyStatus>of(
                    AutopilotReport::duty, each -> Output.word(each.duty()))
            .text("DUTY", each -> Output.word(each.duty()))
            .text("STATE", each -> Output.word(each.state()))
            .number("MOVES", DutyStatus::moves)
            .text("REASON", DutyStatus::reason);

    private AutopilotReport() {}

    /** What the autopilot does in this mode, as a clause. */
    public static String meaning(Mode mode) {
        return switch (mode) {
            case OFF -> "it does nothing, and gives no advice";
            case ADVISE -> "it only reports what it would do";
            case REPAIR -> "it demotes silent and slow brokers, and repairs";
            case ON -> "it demotes silent and slow brokers, repairs and tunes";
        };
    }

    /** The duties that wait for it. */
    public static String scope(Hold hold) {
        return hold.everything() ? "all moves" : "racks and tuning";
    }

    /** Otherwise the subject is a reassignment. */
    public static boolean isAboutBroker(Decision decision) {
        return Stream.of(Verdict.Kind.values()).map(Output::word).anyMatch(decision.action()::equals);
    }

    public static String subject(Decision decision) {
        return (isAboutBroker(decision) ? "broker " : "") + decision.subject();
    }

    /** Without a reading, no duty is known to be fine; a stuck one says why there is none. */
    public static List<DutyStatus> knownDuties(AutopilotStatus status) {
        boolean hasReading = status.mode() != Mode.OFF && status.readAtMs() != 0;
        return status.duties().stream()
                .filter(duty -> hasReading || duty.state() != State.FINE)
                .toList();
    }

    static int exitCode(AutopilotStatus status) {
        return knownDuties(status).stream().anyMatch(duty -> duty.state() == State.STUCK)
                ? ExitCode.CHECK_FAILED
                : ExitCode.OK;
    }

    static void print(AutopilotStatus status, Output out) {
        String mode = "mode " + Output.word(status.mode()) + ": " + meaning(status.mode());
        String reading = status.readAtMs() == 0
                ? "it has not read the cluster yet"
                : "read at " + PlanFormat.time(status.readAtMs());
        List<DutyStatus> duties = knownDuties(status);
        if (!duties.isEmpty()) {
            out.tree(json(status), List.of(mode, reading, ""), DUTIES, duties);
        } else if (status.mode() == Mode.OFF) {
            out.sentence(json(status), "autopilot", mode);
        } else {
            out.lines(json(status), "autopilot", List.of(mode, reading));
        }
        List<String> remarks = remarks(status);
        if (!remarks.isEmpty()) {
            out.remark("");
            remarks.forEach(out::remark);
        }
    }

    /** Lines about silent and slow brokers, holds, obstacles and remedies. */
    public static List<String> remarks(AutopilotStatus status) {
        List<String> lines = new ArrayList<>();
        for (Verdict verdict : status.verdicts()) {
            lines.add("broker " + verdict.brokerId() + " is " + Output.word(verdict.kind())
                    + (verdict.demoted() ? " and demoted: " : ", but not demoted: ") + verdict.reason());
        }
        for (Hold hold : status.holds()) {
            lines.add(scope(hold) + " wait: " + hold.reason());
            if (!hold.remedy().isEmpty()) {
                lines.add("  next: " + hold.remedy());
            }
        }
        for (DutyStatus duty : knownDuties(status)) {
            boolean hasOwnRemedy = !duty.remedy().isEmpty()
                    && status.holds().stream().noneMatch(hold -> hold.remedy().equals(duty.remedy()));
            if (!duty.obstacles().isEmpty() || hasOwnRemedy) {
                lines.add(Output.word(duty.duty()) + ":");
            }
            duty.obstacles().forEach(obstacle -> lines.add("  " + obstacle.text()));
            if (hasOwnRemedy) {
                lines.add("  next: " + duty.remedy());
            }
        }
        return lines;
    }

    private static JsonObject json(AutopilotStatus status) {
        JsonObject json = new JsonObject();
        json.addProperty("mode", Output.word(status.mode()));
        json.addProperty("readAtMs", status.readAtMs() == 0 ? null : status.readAtMs());
        json.add("duties", PlanFormat.array(knownDuties(status), AutopilotReport::duty));
        json.add("holds", PlanFormat.array(status.holds(), AutopilotReport::hold));
        json.add("verdicts", PlanFormat.array(status.verdicts(), AutopilotReport::verdict));
        return json;
    }

    private static JsonObject duty(DutyStatus duty) {
        JsonObject json = new JsonObject();
        json.addProperty("duty", Output.word(duty.duty()));
        json.addProperty("state", Output.word(duty.state()));
        json.addProperty("moves", duty.moves());
        json.addProperty("reason", duty.reason());
        json.addProperty("remedy", duty.remedy());
        json.add("obstacles", PlanFormat.array(duty.obstacles(), each -> new JsonPrimitive(each.text())));
        return json;
    }

    private static JsonObject hold(Hold hold) {
        JsonObject json = new JsonObject();
        json.addProperty("kind", hold.kind());
        json.addProperty("everything", hold.everything());
        json.addProperty("reason", hold.reason());
        json.addProperty("remedy", hold.remedy());
        return json;
    }

    private static JsonObject verdict(Verdict verdict) {
        JsonObject json = new JsonObject();
        json.addProperty("broker", verdict.brokerId());
        json.addProperty("kind", Output.word(verdict.kind()));
        json.addProperty("demoted", verdict.demoted());
        json.addProperty("reason", verdict.reason());
        return json;
    }

    public static JsonObject decision(Decision decision) {
        JsonObject json = new JsonObject();
        json.addProperty("atMs", decision.atMs());
        json.addProperty("endedAtMs", decision.endedAtMs() == 0 ? null : decision.endedAtMs());
        json.addProperty("action", decision.action());
        json.addProperty("subject", decision.subject());
        json.addProperty("reason", decision.reason());
        json.addProperty("outcome", decision.outcome());
        return json;
    }
}
