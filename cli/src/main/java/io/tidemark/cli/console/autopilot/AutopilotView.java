package io.tidemark.cli.console.autopilot;

import io.tidemark.cli.autopilot.AutopilotReport;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.Rows;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Mode;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The model of the template {@code autopilot}. Pure.
 *
 * @param command that changes the mode, for a read-only console; empty where the page has the form
 */
record AutopilotView(AutopilotStatus source, String command, Pager pager) {
    record Choice(String value, String meaning, boolean isChosen) {}

    /** A hold, or a silent or slow broker. */
    record Remark(Status status, String reason, String remedy) {}

    record DutyRow(String name, String purpose, Status status, String moves, DutyStatus duty) {}

    /** @param page of the reassignment; null for a broker */
    record DecisionRow(
            String id,
            String time,
            String subject,
            @Nullable Link page,
            Decision decision) {}

    static AutopilotView of(Request request, AutopilotStatus status, String command) {
        return new AutopilotView(
                status,
                command,
                Pager.of(request, "page", Pager.ROWS, status.history().size()));
    }

    Status mode() {
        String text = "Mode: " + Output.word(source.mode());
        return source.mode().demotes() ? Status.good(text) : Status.neutral(text);
    }

    String meaning() {
        return AutopilotReport.meaning(source.mode());
    }

    boolean isOff() {
        return source.mode() == Mode.OFF;
    }

    String readAt() {
        return source.readAtMs() == 0 ? "" : Figures.time(source.readAtMs());
    }

    List<Choice> modes() {
        return Stream.of(Mode.values())
                .map(each -> new Choice(Output.word(each), AutopilotReport.meaning(each), each == source.mode()))
                .toList();
    }

    List<Remark> remarks() {
        return Stream.concat(
                        source.verdicts().stream()
                                .map(each -> new Remark(
                                        Status.warning("Broker " + each.brokerId() + " is " + Output.word(each.kind())
                                                + (each.demoted() ? " and demoted" : ", but not demoted")),
                                        each.reason(),
                                        "")),
                        source.holds().stream()
                                .map(each -> new Remark(
                                        Status.neutral("On hold: " + AutopilotReport.scope(each)),
                                        each.reason(),
                                        each.remedy())))
                .toList();
    }

    List<DutyRow> duties() {
        return AutopilotReport.knownDuties(source).stream()
                .map(each -> new DutyRow(
                        Output.word(each.duty()), purpose(each.duty()), status(each), Units.count(each.moves()), each))
                .toList();
    }

    List<DecisionRow> decisions() {
        return pager.slice(source.history()).stream()
                .map(each -> new DecisionRow(
                        Rows.id(each.action(), each.subject(), Long.toString(each.atMs())),
                        Figures.time(each.atMs()),
                        AutopilotReport.subject(each),
                        AutopilotReport.isAboutBroker(each) ? null : Section.reassignment(each.subject()),
                        each))
                .toList();
    }

    private static String purpose(Duty duty) {
        return (duty.isRepair() ? "Repair: " : "Tuning: ")
                + switch (duty) {
                    case REBUILD -> "replaces a lost broker's replicas";
                    case DISK -> "relieves a disk that fills";
                    case RACKS -> "spreads partitions over racks";
                    case LEADERS -> "evens out the bytes sent";
                    case FILL -> "gives a new broker its share";
                    case LOAD -> "evens out the bytes received";
                };
    }

    private static Status status(DutyStatus duty) {
        return switch (duty.state()) {
            case FINE -> Status.good("Fine");
            case ADVISED -> duty.duty().isRepair() ? Status.warning("Advised") : Status.neutral("Advised");
            case RUNNING -> Status.busy("Running");
            case HELD -> duty.duty().isRepair() ? Status.warning("Held") : Status.neutral("Held");
            case STUCK -> Status.bad("Stuck");
        };
    }
}
