package io.tidemark.core.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a broker writes its audit log, and how much it keeps of changes and of refusals each.
 *
 * @param directory empty for that of the process's log files
 * @param fileBytes the size at which a file is rotated
 * @param files how many are kept, with the current one
 */
public record AuditConfig(boolean enabled, Optional<Path> directory, long fileBytes, int files) {}
