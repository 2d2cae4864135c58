package io.tidemark.cli.config;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.model.PendingSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** {@code tidemark config describe --pending-restart}. */
final class PendingReport {
    private static final Listing<Row> LISTING = Listing.<Row>of(
                    PendingReport::json, row -> row.setting().key())
            .number("BROKER", Row::brokerId)
            .text("KEY", row -> row.setting().key())
            .text("CHANGE", row -> Output.word(row.setting().change()))
            .text("RUNNING", row -> row.setting().running().orElse("-"))
            .text("PENDING", row -> row.setting().pending().orElse("-"));

    private record Row(int brokerId, PendingSetting setting) {}

    private PendingReport() {}

    /** Answers the exit code. */
    static int run(ClusterOptions cluster, ConfigTarget target, Output output) {
        if (target.kind() != ConfigTarget.Kind.broker && target.kind() != ConfigTarget.Kind.cluster) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--pending-restart applies only to a broker or the cluster: other settings never need a restart");
        }
        var _ = target.arguments(0, 0, "nothing");
        if (target.kind() == ConfigTarget.Kind.broker) {
            int brokerId = ConfigTarget.brokerId(target.name());
            List<PendingSetting> settings = cluster.talk(admin -> new ConfigReader(cluster, admin).pending(brokerId));
            return print(List.of(brokerId), id -> settings, output);
        }
        return cluster.talk(admin -> {
            ConfigReader reader = new ConfigReader(cluster, admin);
            return print(reader.liveBrokers().stream().map(Integer::valueOf).toList(), reader::pending, output);
        });
    }

    /** A broker that cannot tell does not hide what the others say, but decides the exit code, which is answered. */
    static int print(List<Integer> brokerIds, IntFunction<List<PendingSetting>> ask, Output output) {
        List<Row> rows = new ArrayList<>();
        int exitCode = ExitCode.OK;
        for (int brokerId : brokerIds) {
            try {
                ask.apply(brokerId).forEach(setting -> rows.add(new Row(brokerId, setting)));
            } catch (CommandFailure e) {
                output.note(String.valueOf(e.getMessage()));
                exitCode = e.exitCode();
            }
        }
        if (!rows.isEmpty() || output.isForPrograms()) {
            output.list(LISTING, rows);
        } else if (exitCode == ExitCode.OK) {
            output.remark("no changes are pending a restart");
        }
        return exitCode;
    }

    private static JsonObject json(Row row) {
        JsonObject json = new JsonObject();
        json.addProperty("broker", row.brokerId());
        json.addProperty("key", row.setting().key());
        json.addProperty("change", Output.word(row.setting().change()));
        json.addProperty("running", row.setting().running().orElse(null));
        json.addProperty("pending", row.setting().pending().orElse(null));
        return json;
    }
}
