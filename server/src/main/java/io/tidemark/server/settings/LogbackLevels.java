package io.tidemark.server.settings;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggerContextListener;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Log levels in logback. Callers name only loggers that exist, because logback never drops one.
 *
 * <p>No change takes a library below INFO. At DEBUG, Netty logs HTTP/2 headers and payloads, which hold tokens and records, and
 * ZooKeeper logs the content of nodes, which holds users' keys. So a finer level of the root is given to Tidemark's loggers alone.
 */
final class LogbackLevels implements LogLevels {
    private static final String OWN = "io.tidemark";
    private static final String PARENT_OF_OWN = "io";
    private static final Level FINEST_OF_LIBRARIES = Level.INFO;
    private static final List<String> LEVELS = List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");

    private final LoggerContext context;
    private SortedMap<String, String> overrides = new TreeMap<>();

    /** The levels of the logging configuration, by logger; taken whenever there are no overrides. */
    private final Map<String, Level> configured = new TreeMap<>();

    LogbackLevels(LoggerContext context) {
        this.context = context;
        context.addListener(new Reloads());
    }

    static LogLevels ofProcess() {
        return new LogbackLevels((LoggerContext) LoggerFactory.getILoggerFactory());
    }

    @Override
    public synchronized List<ConfigEntry> describe() {
        noteConfiguration();
        return context.getLoggerList().stream()
                .map(this::entry)
                .sorted(Comparator.comparing(ConfigEntry::key))
                .toList();
    }

    private ConfigEntry entry(Logger logger) {
        String name = name(logger);
        SortedMap<Source, String> values = new TreeMap<>();
        if (overrides.containsKey(name)) {
            values.put(Source.BROKER, overrides.get(name));
        }
        if (configured.containsKey(name)) {
            values.put(Source.FILE, configured.get(name).toString());
        }
        if (values.isEmpty()) {
            values.put(Source.DEFAULT, logger.getEffectiveLevel().toString());
        }
        return new ConfigEntry(name, Source.BROKER, values, "");
    }

    @Override
    public synchronized SortedMap<String, String> alter(SettingsChange change, boolean validateOnly)
            throws SettingRefusal {
        SortedMap<String, String> set = new TreeMap<>();
        for (Map.Entry<String, String> each : change.set().entrySet()) {
            set.put(each.getKey(), checked(each.getKey(), each.getValue()));
        }
        for (String name : change.unset()) {
            requireLogger(name);
        }
        SortedMap<String, String> after = new SettingsChange(set, change.unset()).appliedTo(overrides);
        if (!validateOnly) {
            noteConfiguration();
            overrides = new TreeMap<>(after);
            Stream.of(set.keySet(), change.unset(), List.of(OWN))
                    .flatMap(names -> names.stream())
                    .forEach(name -> context.getLogger(name).setLevel(applied(name)));
        }
        return after;
    }

    private void noteConfiguration() {
        if (overrides.isEmpty()) {
            configured.clear();
            context.getLoggerList().stream()
                    .filter(logger -> logger.getLevel() != null)
                    .forEach(logger -> configured.put(name(logger), logger.getLevel()));
        }
    }

    private String checked(String name, String text) throws SettingRefusal {
        requireLogger(name);
        String level = text.trim().toUpperCase(Locale.ROOT);
        if (!LEVELS.contains(level)) {
            throw new SettingRefusal(
                    ErrorCode.INVALID_CONFIG,
                    "the level of " + name + " must be one of " + String.join(", ", LEVELS) + ", not \"" + text + "\"");
        }
        boolean isOwn = name.equals(ROOT) || name.equals(OWN) || name.startsWith(OWN + ".");
        if (!isOwn && !level(level).isGreaterOrEqual(FINEST_OF_LIBRARIES)) {
            throw new SettingRefusal(
                    ErrorCode.INVALID_CONFIG,
                    "only root and the loggers under " + OWN + " can be set to " + level + " at run time, not " + name
                            + ": at that level libraries log credentials and records");
        }
        return level;
    }

    private void requireLogger(String name) throws SettingRefusal {
        Logger logger = context.exists(name.equals(ROOT) ? Logger.ROOT_LOGGER_NAME : name);
        if (logger == null || !name(logger).equals(name)) {
            throw new SettingRefusal(
                    ErrorCode.INVALID_CONFIG,
                    "a class has a logger only once it is used, so try its package, or root: there is no logger \""
                            + name + "\"");
        }
    }

    /** The level to give to logback; null to inherit one. */
    private @Nullable Level applied(String name) {
        String ofRoot = overrides.get(ROOT);
        if (ofRoot != null && name.equals(ROOT)) {
            return level(ofRoot).isGreaterOrEqual(FINEST_OF_LIBRARIES) ? level(ofRoot) : FINEST_OF_LIBRARIES;
        }
        if (ofRoot != null && name.equals(OWN) && own(OWN) == null && own(PARENT_OF_OWN) == null) {
            return level(ofRoot);
        }
        return own(name);
    }

    private @Nullable Level own(String name) {
        String override = overrides.get(name);
        return override == null ? configured.get(name) : level(override);
    }

    /** Logback has no FATAL: what ends the process is logged as an error. */
    private static Level level(String name) {
        return Level.toLevel(name, Level.ERROR);
    }

    private static String name(Logger logger) {
        return logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
    }

    private synchronized void forgetOverrides() {
        overrides.clear();
    }

    /** When logback reloads its configuration, it replaces all levels. */
    private final class Reloads implements LoggerContextListener {
        @Override
        public boolean isResetResistant() {
            return true;
        }

        @Override
        public void onReset(LoggerContext reloaded) {
            forgetOverrides();
        }

        @Override
        public void onStart(LoggerContext started) {}

        @Override
        public void onStop(LoggerContext stopped) {}

        @Override
        public void onLevelChange(Logger logger, Level level) {}
    }
}
