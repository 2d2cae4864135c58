package io.tidemark.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterHealth.Member;
import io.tidemark.client.admin.ClusterHealth.Problem;
import io.tidemark.client.admin.ClusterHealth.Statement;
import io.tidemark.client.net.Metadata;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Prints how a cluster is: for people the members and the first problems, for programs everything. */
final class HealthReport {
    /** A cluster that lost a broker has thousands of partitions in trouble: nobody reads them all. */
    private static final int SHOWN_PROBLEMS = 20;

    private static final Listing<Member> MEMBERS = Listing.<Member>of(
                    HealthReport::json,
                    member -> Integer.toString(member.broker().id()))
            .number("BROKER", member -> member.broker().id())
            .text("ADDRESS", member -> member.broker().client().toString())
            .text("CONTROLLER", HealthReport::controller)
            .text("RESPONSE", member -> member.statement() instanceof Statement.Silent silent ? silent.reason() : "ok");

    private final ClusterHealth health;
    private final LostBrokers lost;

    HealthReport(ClusterHealth health) {
        this.health = health;
        this.lost = LostBrokers.of(health.problems(), health.newestMetadata().orElse(Metadata.NONE));
    }

    void print(Output output) {
        output.tree(json(), List.of(head()), MEMBERS, health.members().values());
        health.members().values().stream()
                .map(Member::broker)
                .filter(Metadata.Broker::drained)
                .forEach(broker -> output.remark(
                        "drained: broker " + broker.id() + " leads a partition only if no other replica can"));
        lost.causes().forEach(cause -> output.remark(line(cause)));
        lost.effects().stream()
                .collect(Collectors.groupingBy(Problem::kind, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(ofOneKind -> output.remark("  " + line(ofOneKind.getFirst()) + more(ofOneKind)));
        List<Problem> problems = lost.others();
        problems.stream().limit(SHOWN_PROBLEMS).forEach(problem -> output.remark(line(problem)));
        if (problems.size() > SHOWN_PROBLEMS) {
            output.remark("and " + (problems.size() - SHOWN_PROBLEMS)
                    + " more: tidemark partition list --offline --under-replicated shows the partitions");
        }
        health.warnings().forEach(warning -> output.remark("warning: " + line(warning)));
    }

    private static String line(Problem problem) {
        return Output.word(problem.kind()) + ": " + problem.text();
    }

    /** Each kind of a partition's problem has a filter of its name. */
    private static String more(List<Problem> ofOneKind) {
        return ofOneKind.size() == 1
                ? ""
                : "; and " + (ofOneKind.size() - 1) + " more: tidemark partition list --"
                        + Output.word(ofOneKind.getFirst().kind());
    }

    private String head() {
        int count = health.problems().size();
        return health.isHealthy()
                ? "healthy"
                : "not healthy: " + lost.summary().orElse(count + (count == 1 ? " problem" : " problems"));
    }

    /** One line about a cluster that is not healthy. */
    String summary() {
        int others = health.problems().size() - 1;
        return lost.summary()
                .orElse(health.problems().getFirst().text() + (others == 0 ? "" : ", and " + others + " more"));
    }

    JsonObject json() {
        JsonArray brokers = new JsonArray();
        health.members().values().forEach(member -> brokers.add(json(member)));
        JsonObject json = new JsonObject();
        json.addProperty("healthy", health.isHealthy());
        json.add("brokers", brokers);
        json.add("problems", json(health.problems()));
        json.add("warnings", json(health.warnings()));
        return json;
    }

    private static JsonArray json(List<Problem> list) {
        JsonArray problems = new JsonArray();
        for (Problem problem : list) {
            JsonObject json = new JsonObject();
            json.addProperty("kind", Output.word(problem.kind()));
            json.addProperty("subject", problem.subject());
            json.addProperty("text", problem.text());
            problems.add(json);
        }
        return problems;
    }

    private static JsonObject json(Member member) {
        Metadata.Broker broker = member.broker();
        JsonObject json = new JsonObject();
        json.addProperty("id", broker.id());
        json.addProperty("address", broker.client().toString());
        json.addProperty("answered", member.statement() instanceof Statement.Said);
        json.addProperty("controller", member.controllerId());
        json.addProperty("controllerEpoch", member.controllerEpoch());
        json.addProperty("drained", broker.drained());
        return json;
    }

    private static String controller(Member member) {
        return member.controllerId() < 0
                ? "-"
                : "broker " + member.controllerId() + " (epoch " + member.controllerEpoch() + ")";
    }
}
