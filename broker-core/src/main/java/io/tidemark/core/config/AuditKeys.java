package io.tidemark.core.config;

import java.nio.file.Path;
import java.util.Optional;

/** The keys of the audit log. */
final class AuditKeys {
    static final ConfigKey<Boolean> ENABLE = ConfigKey.bool("audit.log.enable")
            .withDefault("true")
            .doc("Whether the broker writes refusals and administrative changes to its audit log.");
    static final ConfigKey<String> DIRECTORY = ConfigKey.string("audit.log.dir")
            .withDefault("")
            .doc("Directory of the audit log; empty means that of the broker's log files, TIDEMARK_LOG_DIR.");
    static final ConfigKey<Long> FILE_BYTES = ConfigKey.longInteger("audit.log.file.bytes", 4096, Long.MAX_VALUE)
            .withDefault("20971520")
            .doc("The size at which a file of the audit log is rotated.");
    static final ConfigKey<Integer> FILES = ConfigKey.integer("audit.log.files", 2, 1000)
            .withDefault("10")
            .doc("How many files of changes the audit log keeps, and how many of refusals.");

    private AuditKeys() {}

    static AuditConfig read(Config config) {
        return new AuditConfig(
                config.value(ENABLE),
                Optional.of(config.value(DIRECTORY))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of),
                config.value(FILE_BYTES),
                config.value(FILES));
    }
}
