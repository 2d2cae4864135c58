package io.tidemark.cli.config;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.model.ConfigEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark config diff}. */
@Command(
        name = "diff",
        description = {
            "Compare the settings of brokers, topics or groups.",
            "With cluster, compares all live brokers. Ids, racks, listeners and directories are "
                    + "ignored. Exit code 2 if any setting differs."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark config diff cluster",
            "  tidemark config diff broker 1 2",
            "  tidemark config diff topic orders payments"
        })
final class ConfigDiff implements Callable<Integer> {
    private static final Pattern MEANT_TO_DIFFER = Pattern.compile("broker\\.(id|rack)|log\\.dirs|.*listeners");

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ConfigTarget target = new ConfigTarget();

    /** A key with its value by broker or topic. */
    private record Row(String key, Map<String, String> values) {}

    @Override
    public Integer call() {
        return cluster.talk(admin -> {
            ConfigReader reader = new ConfigReader(cluster, admin);
            List<String> names = names(reader);
            List<Row> rows = differences(reader, names);
            Listing<Row> listing = Listing.<Row>of(ConfigDiff::json, Row::key).text("KEY", Row::key);
            for (String name : names) {
                listing = listing.text(name, row -> row.values().getOrDefault(name, "-"));
            }
            output.output().list(listing, rows);
            return rows.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
        });
    }

    private List<String> names(ConfigReader reader) {
        if (target.kind() == ConfigTarget.Kind.cluster) {
            var _ = target.arguments(0, 0, "nothing");
            return reader.liveBrokers();
        }
        return Stream.concat(
                        Stream.of(target.name()),
                        target.arguments(1, Integer.MAX_VALUE, "another " + target.kind()).stream())
                .toList();
    }

    private List<Row> differences(ConfigReader reader, List<String> names) {
        ConfigTarget.Kind kind = target.kind() == ConfigTarget.Kind.cluster ? ConfigTarget.Kind.broker : target.kind();
        SortedMap<String, Row> rows = new TreeMap<>();
        for (String name : names) {
            for (ConfigEntry entry : reader.read(kind, name)) {
                rows.computeIfAbsent(entry.key(), key -> new Row(key, new LinkedHashMap<>()))
                        .values()
                        .put(name, entry.value());
            }
        }
        return rows.values().stream()
                .filter(row -> !MEANT_TO_DIFFER.matcher(row.key()).matches())
                .filter(row -> names.stream().map(row.values()::get).distinct().count() > 1)
                .toList();
    }

    private static JsonObject json(Row row) {
        JsonObject values = new JsonObject();
        row.values().forEach(values::addProperty);
        JsonObject json = new JsonObject();
        json.addProperty("key", row.key());
        json.add("values", values);
        return json;
    }
}
