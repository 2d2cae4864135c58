package io.tidemark.core.log;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs logs before their broker registers, so that a copy which was damaged at rest is not elected over a good one (I11).
 *
 * <p>A start must not take as long as the disks are large, so there is a budget. The smallest logs come first, which checks most
 * of them whole; the rest is left to checked reads and the {@link LogScrubber}.
 */
public final class StartCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);
    private static final int SLICE_BYTES = 16 << 20;

    private StartCheck() {}

    /**
     * Whether any log is known to be damaged after the check, also by its loading, or cannot be read. Waits for the disk.
     *
     * @param logs loaded, and not yet in use
     * @param budgetBytes to read at most, and one batch ({@code log.scrub.start.bytes})
     */
    public static boolean findsDamage(List<Log> logs, long budgetBytes) {
        long leftBytes = budgetBytes;
        int whole = 0;
        boolean isUnreadable = false;
        for (Log log :
                logs.stream().sorted(Comparator.comparingLong(Log::sizeBytes)).toList()) {
            Optional<ScrubPoint> next = Optional.of(ScrubPoint.FRONT);
            while (next.isPresent() && leftBytes > 0) {
                Scrubbed scrubbed = log.scrub(next.get(), (int) Math.min(leftBytes, SLICE_BYTES));
                leftBytes -= scrubbed.readBytes();
                next = scrubbed.next();
                isUnreadable |= scrubbed.isUnreadable();
            }
            whole += next.isEmpty() ? 1 : 0;
        }
        LOG.info(
                "checked {} of {} logs to their ends, {} bytes (log.scrub.start.bytes)",
                whole,
                logs.size(),
                budgetBytes - leftBytes);
        return isUnreadable || logs.stream().anyMatch(log -> log.damage().isPresent());
    }
}
