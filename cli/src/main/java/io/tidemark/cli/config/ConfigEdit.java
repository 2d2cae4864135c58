package io.tidemark.cli.config;

import com.google.gson.JsonObject;
import io.tidemark.cli.ClusterOptions;
import io.tidemark.cli.Confirmation;
import io.tidemark.cli.DryRun;
import io.tidemark.cli.ExitCode;
import io.tidemark.cli.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;

/** What {@code config set} and {@code config unset} share: check, confirm, change, report. */
abstract class ConfigEdit implements Callable<Integer> {
    private static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";

    /** Keys whose change can delete records, under a broker's or a topic's name. */
    private static final Pattern DELETING = Pattern.compile("(log\\.)?(retention\\.(ms|bytes)|cleanup\\.policy)");

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private ConfigTarget target = new ConfigTarget();

    /** At least one word after the target. */
    final List<String> arguments(String expected) {
        return target.arguments(1, Integer.MAX_VALUE, expected);
    }

    /** Answers the exit code. */
    final int edit(SortedMap<String, String> set, SortedSet<String> unset) {
        SortedMap<String, String> configs = cluster.talk(admin -> {
            SortedMap<String, String> checked = alter(admin, set, unset, Wire.Effect.SAID);
            if (dryRun.isAsked()) {
                return checked;
            }
            confirm(set, unset, checked);
            return alter(admin, set, unset, Wire.Effect.APPLIED);
        });
        JsonObject overrides = new JsonObject();
        configs.forEach(overrides::addProperty);
        JsonObject json = new JsonObject();
        json.addProperty("kind", target.kind().name());
        json.addProperty("name", target.name());
        json.addProperty("changed", !dryRun.isAsked());
        json.add("configs", overrides);
        output.output()
                .sentence(
                        json,
                        target.label(),
                        target.label()
                                + (dryRun.isAsked() ? " would have " : " has ")
                                + (configs.isEmpty() ? "no overrides" : configs));
        return ExitCode.OK;
    }

    private void confirm(SortedMap<String, String> set, SortedSet<String> unset, SortedMap<String, String> after) {
        String effect = "The overrides of " + target.label() + " will be " + after + ". ";
        String refusal = target.label() + " is not changed";
        if ("true".equals(set.get(UNCLEAN_ELECTION))) {
            confirmation.require(
                    target.name().isEmpty() ? target.label() : target.name(),
                    effect + "A replica that lacks acknowledged records may lead then, and they are gone.",
                    refusal);
        } else if (Stream.concat(set.keySet().stream(), unset.stream()).anyMatch(DELETING.asMatchPredicate())) {
            confirmation.require(effect + "Records that these settings do not keep will be deleted.", refusal);
        }
    }

    private SortedMap<String, String> alter(
            Admin admin, SortedMap<String, String> set, SortedSet<String> unset, Wire.Effect effect) {
        return cluster.answer(
                "cannot change " + target.label(),
                switch (target.kind()) {
                    case cluster ->
                        admin.alterBrokerConfigs(new ConfigChange(BrokerPolicy.CLUSTER, set, unset), effect);
                    case broker ->
                        admin.alterBrokerConfigs(
                                new ConfigChange(ConfigTarget.brokerId(target.name()), set, unset), effect);
                    case topic ->
                        admin.alterTopic(new Wire.TopicAlteration(target.name(), set, List.copyOf(unset), effect));
                });
    }
}
