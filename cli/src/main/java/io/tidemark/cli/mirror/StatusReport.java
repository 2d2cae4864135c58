package io.tidemark.cli.mirror;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Units;
import io.tidemark.model.mirror.BrokerMirrors.Problem;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What {@code mirror status} prints. Programs get every partition. */
final class StatusReport {
    /** An unreachable source troubles all its partitions in the same way. */
    static final int MAX_TROUBLED = 20;

    /** A longer subject would widen every row, so only the last column has all of it. */
    private static final int MAX_SUBJECT = 60;

    private static final Listing<LinkSurvey.Link> LINKS =
            Listing.of(StatusReport::json, each -> each.link().name());
    private static final Listing<TopicRow> TOPICS = Listing.<TopicRow>of(StatusReport::json, TopicRow::name)
            .text("TOPIC", TopicRow::name)
            .number("PARTITIONS", row -> row.partitions().size())
            .text("STATE", StatusReport::state)
            .amount("LAG", row -> count(row.lagOffsets()))
            .amount("AGE", row -> time(row.age()))
            .amount("SKIPPED", row -> Units.count(row.skippedOffsets()));
    private static final Listing<PartitionRow> PARTITIONS = Listing.<PartitionRow>of(
                    StatusReport::json, row -> PartitionName.of(row.name()))
            .text("PARTITION", row -> PartitionName.of(row.name()))
            .amount("LEADER", row -> row.leader() < 0 ? "none" : Integer.toString(row.leader()))
            .text("STATE", row -> Output.word(row.state()))
            .amount("COMMITTED", row -> highWatermark(row).map(String::valueOf).orElse("-"))
            .amount("SOURCE END", row -> sourceEnd(row).map(String::valueOf).orElse("-"))
            .amount("LAG", row -> count(row.lagOffsets()))
            .amount("AGE", row -> time(row.age()))
            .amount("SKIPPED", row -> Units.count(row.agreed().skippedOffsets()))
            .text("REASON", PartitionRow::reason);
    private static final Listing<Problem> PROBLEMS = Listing.<Problem>of(StatusReport::json, Problem::subject)
            .text("PROBLEM", Problem::kind)
            .text("SUBJECT", row -> isWide(row) ? row.subject().substring(0, MAX_SUBJECT) + "..." : row.subject())
            .text("DETAILS", row -> isWide(row) ? row.subject() + ": " + row.message() : row.message());

    private StatusReport() {}

    /** @param showsAll whether a table has every partition, or those with trouble */
    static void print(LinkSurvey survey, boolean showsAll, Output out) {
        if (out.isForPrograms()) {
            JsonObject json = new JsonObject();
            json.add("links", MirrorFormat.array(survey.links(), StatusReport::json));
            JsonArray silent = new JsonArray();
            survey.silent().keySet().forEach(silent::add);
            json.add("silentBrokers", silent);
            out.tree(json, List.of(), LINKS, survey.links());
        } else if (survey.links().isEmpty()) {
            out.remark("no links");
        } else {
            for (int i = 0; i < survey.links().size(); i++) {
                if (i > 0) {
                    out.remark("");
                }
                print(survey.links().get(i), showsAll, out);
            }
        }
        survey.silent().forEach((id, why) -> out.note("broker " + id + " did not respond: " + why));
    }

    private static void print(LinkSurvey.Link each, boolean showsAll, Output out) {
        MirrorLink link = each.link();
        out.remark("link " + link.name() + " from cluster " + link.sourceClusterId()
                + (link.isPaused() ? ", paused" : "")
                + (link.bytesPerSecond() > 0 ? ", " + MirrorFormat.throttle(link.bytesPerSecond()) : ""));
        out.remark(MirrorFormat.text(link.scope()));
        if (each.topics().isEmpty()) {
            out.remark("no topics");
        } else {
            out.list(TOPICS, each.topics());
        }
        List<PartitionRow> rows = showsAll
                ? each.partitions().toList()
                : each.partitions()
                        .filter(PartitionRow::hasTrouble)
                        .sorted(Comparator.comparing(PartitionRow::state))
                        .toList();
        int shown = showsAll ? rows.size() : Math.min(rows.size(), MAX_TROUBLED);
        section(PARTITIONS, rows.subList(0, shown), out);
        if (shown < rows.size()) {
            out.remark("and " + Units.count(rows.size() - shown) + " more with trouble; --partitions shows all");
        }
        section(PROBLEMS, each.problems(), out);
        if (each.partitions().anyMatch(row -> row.state() == PartitionRow.State.STOPPED)) {
            out.remark("");
            out.remark("a stopped partition waits for an operator; see docs/mirror-runbooks.md");
        }
    }

    private static <T> void section(Listing<T> listing, List<T> rows, Output out) {
        if (!rows.isEmpty()) {
            out.remark("");
            out.list(listing, rows);
        }
    }

    private static boolean isWide(Problem problem) {
        return problem.subject().length() > MAX_SUBJECT;
    }

    private static String state(TopicRow topic) {
        PartitionRow.State worst = topic.worst().state();
        long alike =
                topic.partitions().stream().filter(row -> row.state() == worst).count();
        return Output.word(worst) + (alike < topic.partitions().size() ? " (" + alike + ")" : "");
    }

    private static JsonObject json(LinkSurvey.Link each) {
        JsonObject json = MirrorFormat.json(each.link());
        json.add("topics", MirrorFormat.array(each.topics(), StatusReport::json));
        json.add("problems", MirrorFormat.array(each.problems(), StatusReport::json));
        return json;
    }

    private static JsonObject json(TopicRow row) {
        JsonObject json = new JsonObject();
        json.addProperty("name", row.name());
        json.addProperty("state", Output.word(row.worst().state()));
        json.addProperty("lagOffsets", row.lagOffsets().orElse(null));
        json.addProperty("ageMs", row.age().map(Duration::toMillis).orElse(null));
        json.addProperty("skippedOffsets", row.skippedOffsets());
        json.add("partitions", MirrorFormat.array(row.partitions(), StatusReport::json));
        return json;
    }

    private static JsonObject json(PartitionRow row) {
        JsonObject json = new JsonObject();
        json.addProperty("partition", row.name().partition());
        json.addProperty("leader", row.leader());
        json.addProperty("state", Output.word(row.state()));
        json.addProperty("reason", row.reason());
        json.addProperty("highWatermark", highWatermark(row).orElse(null));
        json.addProperty("sourceEndOffset", sourceEnd(row).orElse(null));
        json.addProperty("lagOffsets", row.lagOffsets().orElse(null));
        json.addProperty("ageMs", row.age().map(Duration::toMillis).orElse(null));
        json.addProperty("skippedOffsets", row.agreed().skippedOffsets());
        return json;
    }

    private static JsonObject json(Problem problem) {
        JsonObject json = new JsonObject();
        json.addProperty("kind", problem.kind());
        json.addProperty("subject", problem.subject());
        json.addProperty("message", problem.message());
        return json;
    }

    private static Optional<Long> highWatermark(PartitionRow row) {
        return row.live().map(MirrorStatus::highWatermark);
    }

    private static Optional<Long> sourceEnd(PartitionRow row) {
        return row.live().map(MirrorStatus::sourceEndOffset).filter(offset -> offset >= 0);
    }

    private static String count(Optional<Long> value) {
        return value.map(Units::count).orElse("-");
    }

    private static String time(Optional<Duration> age) {
        return age.map(known -> Units.seconds(known.toSeconds())).orElse("-");
    }
}
