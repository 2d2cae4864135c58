package io.tidemark.cli.config;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.SpareReplicas;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.SettingsChange;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** What {@code config set} and {@code config unset} share: check, confirm, change, report. */
abstract class ConfigEdit implements Callable<Integer> {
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
            if (target.kind() == ConfigTarget.Kind.topic && SpareReplicas.areAffectedBy(set)) {
                TopicLookup lookup = new TopicLookup(cluster, "cannot change " + target.label());
                SpareReplicas.ofSettings(lookup.find(admin, target.name()), set).ifPresent(output.output()::note);
            }
            new ConfigConfirmation(cluster, admin, target.kind(), target.name())
                    .require(confirmation, set, unset, checked);
            if (dryRun.isAsked()) {
                return checked;
            }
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
                    case group -> admin.alterGroupSettings(target.name(), new SettingsChange(set, unset), effect);
                    case loggers ->
                        admin.alterLogLevels(
                                new ConfigReader(cluster, admin).address(target.name()),
                                new SettingsChange(set, unset),
                                effect);
                });
    }
}
