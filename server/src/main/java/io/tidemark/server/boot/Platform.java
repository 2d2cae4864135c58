package io.tidemark.server.boot;

import io.tidemark.core.io.DiskFiles;
import io.tidemark.core.io.Files;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;

/**
 * What a broker runs on. The installed broker has {@link #system()}, and no setting changes that; tests and the chaos harness
 * pass in their own.
 *
 * @param disk below the faults and the metering that the configuration asks for
 * @param clock of all parts of the broker
 * @param rules the safety rules that it keeps
 */
public record Platform(Files disk, Clock clock, SafetyRules rules) {
    /** The disk and the clock of this machine. */
    public static Platform system() {
        return over(new DiskFiles());
    }

    /** This machine with another disk. */
    public static Platform over(Files disk) {
        return new Platform(disk, new SystemClock(), SafetyRules.ALL);
    }
}
