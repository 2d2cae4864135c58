package io.tidemark.cli.reassign;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Units;
import io.tidemark.client.reassign.CopyProgress;
import io.tidemark.client.reassign.CopyRate;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** One reading of a reassignment, as it is shown. Bytes that are not known are shown as such, never as 0. */
public record StatusReport(CopyProgress progress, CopyRate rate) {
    static final Listing<ReassignmentStatus> REASSIGNMENTS = Listing.<ReassignmentStatus>of(
                    StatusReport::header, ReassignmentStatus::id)
            .text("ID", ReassignmentStatus::id)
            .text("STATE", each -> Output.word(each.state()))
            .amount("DONE", each -> done(each) + "/" + each.moves().size())
            .amount("THROTTLE", each -> PlanFormat.throttle(each.throttleBytesPerSecond()))
            .text("OWNER", ReassignmentStatus::owner)
            .text("ACCEPTED", each -> PlanFormat.time(each.acceptedAtMs()));

    private static final Listing<CopyProgress.Move> MOVES = Listing.<CopyProgress.Move>of(
                    StatusReport::move, StatusReport::name)
            .text("PARTITION", StatusReport::name)
            .text("FROM", each -> PlanFormat.ids(each.status().move().from()))
            .text("TO", each -> PlanFormat.ids(each.status().move().to()))
            .amount("TOTAL", each -> Units.bytes(each.totalBytes()))
            .amount("LEFT", each -> each.isKnown() ? Units.bytes(each.bytesLeft()) : "?")
            .text("STEP", each -> step(each.status()));

    private static final Listing<Flow> BROKERS = Listing.<Flow>of(Flow::json, each -> String.valueOf(each.broker()))
            .number("BROKER", Flow::broker)
            .amount("LEFT IN", each -> Units.bytes(each.inBytes()))
            .amount("LEFT OUT", each -> Units.bytes(each.outBytes()));

    /** What a broker has yet to receive and to send. */
    public record Flow(int broker, long inBytes, long outBytes) {
        Flow plus(Flow other) {
            return new Flow(broker, inBytes + other.inBytes, outBytes + other.outBytes);
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("id", broker);
            json.addProperty("inBytesLeft", inBytes);
            json.addProperty("outBytesLeft", outBytes);
            return json;
        }
    }

    public ReassignmentStatus status() {
        return progress.status();
    }

    void print(Output output) {
        if (!output.isForPrograms()) {
            PlanReport.table(output, MOVES, progress.moves());
            PlanReport.table(output, BROKERS, flows());
        }
        printSummary(output);
    }

    void printSummary(Output output) {
        String summary = status().id() + " " + line();
        if (status().state().hasEnded()) {
            output.sentence(json(), status().id(), summary);
            return;
        }
        String pace = "throttle " + PlanFormat.throttle(status().throttleBytesPerSecond()) + ", inflow "
                + Units.bytes(rate.inflowBytesPerSecond()) + "/s, batch " + status().batchSize()
                + (status().movesPerBroker() == ReassignmentSpec.UNCAPPED
                        ? ""
                        : " (" + status().movesPerBroker() + " per broker)")
                + PlanFormat.window(status().window()) + ", owner "
                + status().owner() + ", accepted " + PlanFormat.time(status().acceptedAtMs());
        output.lines(
                json(),
                status().id(),
                status().isAutopilots()
                        ? List.of(summary, pace, status().duty() + ": " + status().reason())
                        : List.of(summary, pace));
    }

    /** Short enough for one line of a terminal. */
    String line() {
        String moves = Output.word(status().state()) + ": " + done(status()) + "/"
                + status().moves().size() + " done" + blockage();
        if (status().state().hasEnded()) {
            return moves;
        }
        if (!progress.isKnown()) {
            return moves + ", remaining bytes unknown: a leader is not responding";
        }
        long total = progress.totalBytes();
        return moves
                + (total == 0
                        ? ""
                        : ", " + 100 * (total - progress.bytesLeft()) / total + " %, "
                                + Units.bytes(progress.bytesLeft()) + " left")
                + (rate.seconds() == 0 ? "" : ", " + Units.bytes(rate.bytesPerSecond()) + "/s")
                + rate.etaSeconds(progress)
                        .map(seconds -> ", ETA " + Units.seconds(seconds))
                        .orElse("");
    }

    private String blockage() {
        long forMs = Math.max(0, Session.CLOCK.wallMs() - status().blockedSinceMs());
        return status().blockedSinceMs() == 0
                ? ""
                : ", moves blocked for " + Units.seconds(TimeUnit.MILLISECONDS.toSeconds(forMs));
    }

    static String step(ReassignmentStatus.Move move) {
        return Output.word(move.step()) + (move.reason().isEmpty() ? "" : ": " + move.reason());
    }

    JsonObject json() {
        JsonObject json = header(status());
        json.addProperty("totalBytes", progress.totalBytes());
        json.addProperty("bytesLeft", progress.isKnown() ? progress.bytesLeft() : null);
        json.addProperty("bytesPerSecond", rate.seconds() == 0 ? null : rate.bytesPerSecond());
        json.addProperty("inflowBytesPerSecond", rate.seconds() == 0 ? null : rate.inflowBytesPerSecond());
        json.addProperty(
                "etaMs",
                rate.etaSeconds(progress).map(TimeUnit.SECONDS::toMillis).orElse(null));
        json.add("brokers", PlanFormat.array(flows(), Flow::json));
        json.add("moves", PlanFormat.array(progress.moves(), StatusReport::move));
        return json;
    }

    static JsonObject header(ReassignmentStatus status) {
        JsonObject json = new JsonObject();
        json.addProperty("id", status.id());
        json.addProperty("state", Output.word(status.state()));
        json.addProperty("owner", status.owner());
        json.addProperty("acceptedAtMs", status.acceptedAtMs());
        json.addProperty("throttleBytesPerSecond", status.throttleBytesPerSecond());
        json.addProperty("batchSize", status.batchSize());
        json.addProperty("movesPerBroker", status.movesPerBroker());
        json.addProperty(
                "window", status.window().isAlways() ? null : status.window().text());
        json.addProperty("blockedSinceMs", status.blockedSinceMs() == 0 ? null : status.blockedSinceMs());
        json.addProperty("endedAtMs", status.endedAtMs() == 0 ? null : status.endedAtMs());
        json.addProperty("duty", status.isAutopilots() ? status.duty() : null);
        json.addProperty("reason", status.isAutopilots() ? status.reason() : null);
        json.addProperty("movesDone", done(status));
        json.addProperty("movesTotal", status.moves().size());
        return json;
    }

    /** By broker id, without the moves whose leader did not respond. */
    public Collection<Flow> flows() {
        SortedMap<Integer, Flow> flows = new TreeMap<>();
        progress.moves().stream()
                .filter(CopyProgress.Move::isKnown)
                .forEach(move -> move.leftBytes().forEach((target, bytes) -> {
                    flows.merge(target, new Flow(target, bytes, 0), Flow::plus);
                    flows.merge(move.source(), new Flow(move.source(), 0, bytes), Flow::plus);
                }));
        return flows.values();
    }

    /** How many partitions have reached their target. */
    public static long done(ReassignmentStatus status) {
        return status.moves().stream()
                .filter(move -> move.step() == ReassignmentStatus.Step.DONE)
                .count();
    }

    private static String name(CopyProgress.Move move) {
        return PartitionName.of(move.status().move().partition());
    }

    private static JsonObject move(CopyProgress.Move move) {
        JsonObject json = PlanFormat.move(move.status().move());
        json.addProperty("step", Output.word(move.status().step()));
        json.addProperty("reason", move.status().reason());
        json.addProperty("totalBytes", move.totalBytes());
        json.addProperty("bytesLeft", move.isKnown() ? move.bytesLeft() : null);
        return json;
    }
}
