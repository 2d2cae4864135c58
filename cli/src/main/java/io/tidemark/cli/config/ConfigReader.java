package io.tidemark.cli.config;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.ClosestName;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.Endpoint;
import io.tidemark.model.PendingSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks brokers for the settings in force. Blocks; what fails is a {@link CommandFailure}. */
public final class ConfigReader {
    static final Listing<ConfigEntry> LISTING = Listing.<ConfigEntry>of(ConfigReader::json, ConfigEntry::key)
            .text("KEY", ConfigEntry::key)
            .text("SOURCE", entry -> Output.word(entry.source()))
            .text("CHANGE", entry -> entry.scope() == Source.FILE ? "restart" : "live")
            .text("VALUE", ConfigEntry::value);

    private static final String WHAT = "cannot read the settings";

    private final ClusterOptions cluster;
    private final Admin admin;
    private final Metadata metadata;

    ConfigReader(ClusterOptions cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
        this.metadata = cluster.answer(WHAT, admin.describeCluster());
    }

    List<String> liveBrokers() {
        return metadata.brokers().keySet().stream().map(String::valueOf).toList();
    }

    /** For the cluster and for topics the controller's broker is asked, since its file has the defaults that decide. */
    List<ConfigEntry> read(ConfigTarget.Kind kind, String name) {
        return switch (kind) {
            case broker -> cluster.answer(WHAT, admin.describeConfigs(address(name)));
            case cluster -> shared(cluster.answer(WHAT, admin.describeConfigs(controller(metadata))));
            case topic -> cluster.answer(WHAT, ofTopic(admin, metadata, name));
            case group -> cluster.answer(WHAT, admin.describeGroupSettings(name));
            case loggers -> cluster.answer(WHAT, admin.describeLogLevels(address(name)));
        };
    }

    /**
     * Does not block.
     *
     * @param metadata names the live brokers and the controller; it needs no topics
     */
    public static CompletableFuture<List<ConfigEntry>> ofTopic(Admin admin, Metadata metadata, String name) {
        return admin.describeConfigs(controller(metadata), name).thenApply(ConfigReader::shared);
    }

    /** Of the live broker with this id. */
    Endpoint address(String brokerId) {
        return live(metadata, ConfigTarget.brokerId(brokerId)).client();
    }

    private static Endpoint controller(Metadata metadata) {
        return live(metadata, metadata.controllerId()).client();
    }

    /** What a restart of that broker would take from its file. */
    List<PendingSetting> pending(int brokerId) {
        return cluster.answer(
                "cannot compare the file of broker " + brokerId,
                admin.describePendingRestart(live(metadata, brokerId).client()));
    }

    private static Metadata.Broker live(Metadata metadata, int brokerId) {
        Metadata.Broker broker = metadata.brokers().get(brokerId);
        if (broker == null) {
            throw new CommandFailure(
                    ExitCode.FAILED, WHAT + ": broker " + brokerId + " is not live", "tidemark broker list --all");
        }
        return broker;
    }

    /** Those of these keys, or all if none is named; a key that there is not fails. */
    static List<ConfigEntry> select(List<ConfigEntry> entries, List<String> keys) {
        List<String> known = entries.stream().map(ConfigEntry::key).toList();
        for (String key : keys) {
            if (!known.contains(key)) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "unknown setting \"" + key + "\""
                                + ClosestName.of(key, known)
                                        .map(name -> "; did you mean \"" + name + "\"?")
                                        .orElse(""),
                        "tidemark config describe lists the settings; those that need a restart are listed per broker");
            }
        }
        return entries.stream()
                .filter(entry -> keys.isEmpty() || keys.contains(entry.key()))
                .toList();
    }

    static JsonObject json(ConfigEntry entry) {
        JsonObject values = new JsonObject();
        entry.values().forEach((source, value) -> values.addProperty(Output.word(source), value));
        JsonObject json = new JsonObject();
        json.addProperty("key", entry.key());
        json.addProperty("value", entry.value());
        json.addProperty("source", Output.word(entry.source()));
        json.addProperty("scope", Output.word(entry.scope()));
        json.add("values", values);
        json.addProperty("doc", entry.doc());
        return json;
    }

    /** Without what belongs to the one broker that answered. */
    private static List<ConfigEntry> shared(List<ConfigEntry> entries) {
        List<ConfigEntry> shared = new ArrayList<>();
        for (ConfigEntry entry : entries) {
            if (entry.scope() != Source.FILE) {
                SortedMap<Source, String> values = new TreeMap<>(entry.values());
                values.remove(Source.BROKER);
                shared.add(new ConfigEntry(entry.key(), entry.scope(), values, entry.doc()));
            }
        }
        return shared;
    }
}
