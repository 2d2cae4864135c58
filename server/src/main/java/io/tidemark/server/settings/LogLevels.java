package io.tidemark.server.settings;

import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import java.util.List;
import java.util.SortedMap;
import org.slf4j.LoggerFactory;

/** The levels of the loggers of a broker's process (KIP-412). Thread-safe. */
public interface LogLevels {
    /** The name of the logger that all others inherit from. */
    String ROOT = "root";

    /** A setting for each logger, by name. The source BROKER is a level that was set at run time, and DEFAULT an inherited one. */
    List<ConfigEntry> describe() throws SettingRefusal;

    /** Changes all levels or none, until the process ends. Returns the levels that are then overridden, by logger. */
    SortedMap<String, String> alter(SettingsChange change, boolean validateOnly) throws SettingRefusal;

    /** For a broker that owns its process. */
    static LogLevels ofProcess() {
        // By name, because logback may be absent from the class path.
        return LoggerFactory.getILoggerFactory().getClass().getName().equals("ch.qos.logback.classic.LoggerContext")
                ? LogbackLevels.ofProcess()
                : unavailable("this broker does not log through logback");
    }

    /** For a broker inside another program, whose logging it must leave alone. */
    static LogLevels ofEmbeddedBroker() {
        return unavailable("this broker is embedded in another program; use that program's logging configuration");
    }

    private static LogLevels unavailable(String reason) {
        String message = "cannot show or change log levels: " + reason;
        return new LogLevels() {
            @Override
            public List<ConfigEntry> describe() throws SettingRefusal {
                throw new SettingRefusal(ErrorCode.INVALID_REQUEST, message);
            }

            @Override
            public SortedMap<String, String> alter(SettingsChange change, boolean validateOnly) throws SettingRefusal {
                throw new SettingRefusal(ErrorCode.INVALID_REQUEST, message);
            }
        };
    }
}
