package io.tidemark.cli.mirror;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Pause;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.SourceTopics;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The topics that {@code create} or {@code add} brings into a link. The controller's broker creates them, some time after the change.
 *
 * @param hidden how many more there are, which the user may not describe
 */
record NewTopics(String link, List<Row> rows, int hidden) {
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Listing<Row> LISTING = Listing.<Row>of(Row::json, Row::name)
            .text("TOPIC", Row::name)
            .number("PARTITIONS", Row::partitions)
            .text("ACTION", row -> row.action().text);

    enum Action {
        COPY("copy"),
        ALREADY_LINKED("none: the link has it already"),
        SWITCHED("not copied: it was promoted or failed over"),
        NAME_TAKEN("not copied: another topic here has the name");

        private final String text;

        Action(String text) {
            this.text = text;
        }
    }

    record Row(String name, int partitions, Action action) {
        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("name", name);
            json.addProperty("partitions", partitions);
            json.addProperty("action", Output.word(action));
            return json;
        }
    }

    /** Before the change. */
    static NewTopics read(MirrorSession session, String link, SourceTopics source) {
        // In this order, a mirror that the link creates meanwhile is not taken for another topic.
        Set<String> existing =
                session.answer(session.admin().describeCluster()).topics().keySet();
        Map<String, Action> linked = new HashMap<>();
        session.answer(session.admin().mirrors().describe(link))
                .partitions()
                .forEach((name, each) -> linked.putIfAbsent(
                        name.topic(), each.state().isMirror() ? Action.ALREADY_LINKED : Action.SWITCHED));
        return new NewTopics(
                link,
                source.partitions().entrySet().stream()
                        .map(each -> new Row(each.getKey(), each.getValue(), action(each.getKey(), existing, linked)))
                        .toList(),
                source.hidden());
    }

    private static Action action(String topic, Set<String> existing, Map<String, Action> linked) {
        return linked.getOrDefault(topic, existing.contains(topic) ? Action.NAME_TAKEN : Action.COPY);
    }

    /** @param headline what was, or would be, done */
    void print(MirrorLink wanted, boolean isChanged, String headline, Output out) {
        JsonObject json = MirrorFormat.json(wanted);
        json.addProperty("changed", isChanged);
        json.add("topics", MirrorFormat.array(rows, Row::json));
        json.addProperty("hiddenTopics", hidden);
        List<String> head = List.of(headline, MirrorFormat.text(wanted.scope()));
        if (rows.isEmpty()) {
            out.lines(json, link, head);
        } else {
            out.tree(json, head, LISTING, rows);
        }
        if (hidden > 0) {
            out.remark("and " + hidden + " more, which you may not describe");
        }
        long taken =
                rows.stream().filter(row -> row.action() == Action.NAME_TAKEN).count();
        if (taken > 0) {
            out.note("warning: topics whose names are taken here are not copied (" + taken
                    + "); exclude them, or delete those here that nobody needs");
        }
        List<String> switched = rows.stream()
                .filter(row -> row.action() == Action.SWITCHED)
                .map(Row::name)
                .toList();
        if (!switched.isEmpty()) {
            out.note("warning: " + LinkTopics.some(switched)
                    + " take writes here, and are not copied; a topic that is deleted here is copied again");
        }
    }

    /** After the patterns of topics were tried. */
    void warnIfEmpty(Output out) {
        if (rows.isEmpty() && hidden == 0) {
            out.note(
                    "warning: no topic of the source matches now. A pattern is a regular expression for whole names, such as"
                            + " 'orders.*', and the link's user must be allowed to describe the topics");
        }
    }

    /** Returns when every partition exists and has a leader. Fails the command if the link cannot create one, or the time is over. */
    void await(MirrorSession session, Duration limit, Output out) {
        List<Row> missing =
                rows.stream().filter(row -> row.action() == Action.COPY).toList();
        if (missing.isEmpty() || limit.isZero()) {
            return;
        }
        out.progress("waiting until the topics exist");
        Clock clock = new SystemClock();
        long startNs = clock.monotonicNs();
        String see = "tidemark mirror status " + link;
        while (true) {
            Pause.rest(POLL);
            BrokerMirrors agreed = session.answer(session.admin().mirrors().describe(link));
            missing = missing(missing, agreed);
            if (missing.isEmpty()) {
                out.remark("the topics exist, and their records are being copied; see " + see);
                return;
            }
            Map<String, String> refused = refusals(session);
            String first = missing.getFirst().name();
            String which = "topic " + first + (missing.size() == 1 ? "" : " and " + (missing.size() - 1) + " more");
            if (missing.stream().allMatch(row -> refused.containsKey(row.name()))) {
                throw session.failure(ExitCode.FAILED, which + ": " + refused.get(first), see);
            }
            if (clock.monotonicNs() - startNs >= limit.toNanos()) {
                throw session.failure(
                        ExitCode.TIMED_OUT, "it has not created " + which + " yet, and goes on trying", see);
            }
        }
    }

    private static List<Row> missing(List<Row> wanted, BrokerMirrors agreed) {
        Map<String, Integer> led = new HashMap<>();
        agreed.partitions().forEach((name, each) -> led.merge(name.topic(), each.leader() < 0 ? 0 : 1, Integer::sum));
        return wanted.stream()
                .filter(row -> led.getOrDefault(row.name(), 0) < row.partitions())
                .toList();
    }

    /** By topic. */
    private Map<String, String> refusals(MirrorSession session) {
        Map<String, String> refused = new HashMap<>();
        session.survey(broker -> session.admin().mirrors().describeLocal(broker, link)).responses().values().stream()
                .flatMap(broker -> broker.problems().stream())
                .filter(problem -> problem.kind().equals("topic"))
                .forEach(problem -> refused.put(problem.subject(), problem.message()));
        return refused;
    }
}
