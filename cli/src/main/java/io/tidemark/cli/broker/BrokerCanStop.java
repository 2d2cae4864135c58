package io.tidemark.cli.broker;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.model.StopObstacle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark broker can-stop}. */
@Command(
        name = "can-stop",
        description = {
            "Check whether brokers can stop without blocking writes.",
            "Exit code 2 if they cannot be stopped together; the reasons are listed."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark broker can-stop 2", "  tidemark broker can-stop 2 5 -o json"})
public final class BrokerCanStop implements Callable<Integer> {
    private static final Listing<StopObstacle> LISTING = Listing.<StopObstacle>of(
                    BrokerCanStop::json, StopObstacle::subject)
            .text("OBSTACLE", obstacle -> Output.word(obstacle.kind()))
            .text("DETAIL", StopObstacle::text);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "ID", arity = "1..*", description = "broker ids")
    private List<Integer> brokerIds = new ArrayList<>();

    @Override
    public Integer call() {
        List<StopObstacle> obstacles = BrokerSession.talk(cluster, output, session -> session.obstacles(brokerIds));
        JsonArray all = new JsonArray();
        obstacles.forEach(obstacle -> all.add(json(obstacle)));
        JsonObject json = new JsonObject();
        json.addProperty("canStop", obstacles.isEmpty());
        json.add("obstacles", all);
        if (obstacles.isEmpty() && !output.output().isForPrograms()) {
            output.output().remark("safe to stop");
        } else {
            output.output().tree(json, List.of("not safe to stop"), LISTING, obstacles);
        }
        return obstacles.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private static JsonObject json(StopObstacle obstacle) {
        JsonObject json = new JsonObject();
        json.addProperty("kind", Output.word(obstacle.kind()));
        json.addProperty("subject", obstacle.subject());
        json.addProperty("text", obstacle.text());
        return json;
    }
}
