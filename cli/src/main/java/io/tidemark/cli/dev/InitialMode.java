package io.tidemark.cli.dev;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.Endpoint;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Gives a new cluster its {@code autopilot.mode}, which only running brokers can store. A file keeps the mode until then, because a first
 * start may fail.
 */
final class InitialMode {
    private static final String KEY = "autopilot.mode";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int MAX_BYTES = 1024;

    /** With one of these, a client needs more than the addresses in {@code cluster.json}. */
    private static final List<String> ACCESS_KEYS = List.of("tls.cert.file", "acl.enable", "listeners");

    /** The names that {@code --autopilot} takes. */
    enum Choice {
        off,
        advise,
        repair,
        on
    }

    private final Path file;
    private final Consumer<String> warnings;

    InitialMode(Path directory, Consumer<String> warnings) {
        this.file = directory.resolve("autopilot.pending");
        this.warnings = warnings;
    }

    /** Call once, when the cluster is created with these settings. */
    void remember(Choice mode, Map<String, String> config) throws IOException {
        if (mode == Choice.advise) {
            return;
        }
        for (String key : ACCESS_KEYS) {
            if (!config.getOrDefault(key, "").strip().matches("(?i)(false)?")) {
                warn(mode.name(), "this command cannot change the settings of brokers with " + key);
                return;
            }
        }
        Files.writeString(file, mode.name());
    }

    /** Call whenever all brokers have started. It tries once: later the mode is the user's. */
    void apply(List<Endpoint> bootstrap) throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        remembered()
                .ifPresentOrElse(
                        mode -> set(mode.name(), bootstrap), () -> warn("MODE", file + " did not name a mode"));
        Files.delete(file);
    }

    /** Empty if the file is damaged, as it may be after a power loss. That must not fail the start. */
    Optional<Choice> remembered() {
        try {
            return Optional.of(
                    Choice.valueOf(TextFile.read(file, MAX_BYTES).text().strip()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private void set(String mode, List<Endpoint> bootstrap) {
        try (Admin admin = Tidemark.admin(new Admin.Settings(bootstrap, PATIENCE))) {
            // An external ZooKeeper may hold a cluster that is older than this directory.
            if (admin.describeCluster().join().topics().isEmpty()
                    && admin.describeConfigs(bootstrap.getFirst()).join().stream()
                            .noneMatch(InitialMode::isChosenMode)) {
                ConfigChange change =
                        new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(Map.of(KEY, mode)), new TreeSet<>());
                admin.alterBrokerConfigs(change, Wire.Effect.APPLIED).join();
            } else {
                warn(mode, "the cluster has topics or a mode already");
            }
        } catch (CompletionException e) {
            warn(
                    mode,
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        }
    }

    private static boolean isChosenMode(ConfigEntry entry) {
        return entry.key().equals(KEY) && entry.source() == ConfigEntry.Source.CLUSTER;
    }

    private void warn(String mode, String why) {
        warnings.accept("warning: " + KEY + " was not set: " + why + "; set it with: tidemark config set cluster " + KEY
                + "=" + mode);
    }
}
