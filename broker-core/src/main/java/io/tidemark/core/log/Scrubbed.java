package io.tidemark.core.log;

import java.util.Optional;

/**
 * The scrub result for one range of a log.
 *
 * @param next where to go on; empty at the end of what is sealed
 * @param readBytes that were checked
 * @param found damage that was not known before
 * @param isUnreadable whether the rest of a segment was passed over because it could not be read
 */
public record Scrubbed(Optional<ScrubPoint> next, long readBytes, Optional<LogDamage> found, boolean isUnreadable) {}
