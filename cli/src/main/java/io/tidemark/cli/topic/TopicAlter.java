package io.tidemark.cli.topic;

import com.google.gson.JsonObject;
import io.tidemark.cli.config.ConfigConfirmation;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.SpareReplicas;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic alter}. */
@Command(
        name = "alter",
        description = {
            "Change a topic's settings.",
            "Brokers apply them immediately. Other settings are unchanged.",
            "A change that can lose records prompts on a terminal; otherwise it requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark topic alter orders -c retention.ms=86400000",
            "  tidemark topic alter orders --unset retention.ms --dry-run",
            "  tidemark topic alter orders -c min.insync.replicas=2 -o json"
        })
final class TopicAlter implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "NAME", description = "topic name")
    private String name = "";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "setting to override; default: none")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(
            names = "--unset",
            paramLabel = "KEY",
            description = "setting to reset to the broker default; default: none")
    private List<String> unset = new ArrayList<>();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Override
    public Integer call() {
        if (set.isEmpty() && unset.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "nothing to change: give --config or --unset",
                    "for example: tidemark topic alter orders -c retention.ms=86400000");
        }
        String what = "cannot change topic " + name;
        SortedMap<String, String> configs = cluster.talk(admin -> alter(admin, what));
        JsonObject overrides = new JsonObject();
        configs.forEach(overrides::addProperty);
        JsonObject json = new JsonObject();
        json.addProperty("name", name);
        json.addProperty("changed", !dryRun.isAsked());
        json.add("configs", overrides);
        String settings = configs.isEmpty() ? "no overrides" : configs.toString();
        output.output()
                .sentence(json, name, "topic " + name + (dryRun.isAsked() ? " would have " : " has ") + settings);
        return ExitCode.OK;
    }

    private SortedMap<String, String> alter(Admin admin, String what) {
        SpareReplicas.ofSettings(new TopicLookup(cluster, what).find(admin, name), set)
                .ifPresent(output.output()::note);
        Function<Wire.Effect, SortedMap<String, String>> alter = effect -> cluster.answer(
                what, admin.alterTopic(new Wire.TopicAlteration(name, new TreeMap<>(set), unset, effect)));
        SortedMap<String, String> checked = alter.apply(Wire.Effect.SAID);
        ConfigConfirmation.ofTopic(cluster, admin, name).require(confirmation, set, unset, checked);
        return dryRun.isAsked() ? checked : alter.apply(Wire.Effect.APPLIED);
    }
}
