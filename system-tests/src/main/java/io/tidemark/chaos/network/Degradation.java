package io.tidemark.chaos.network;

import java.time.Duration;

/**
 * How bad one direction of a link is.
 *
 * @param delay of every packet
 * @param jitter the most that is added to the delay by chance
 * @param loss the share of packets that are lost, 0 to 1
 * @param bytesPerSecond 0 for no limit
 */
record Degradation(Duration delay, Duration jitter, double loss, long bytesPerSecond) {
    static final Degradation NONE = new Degradation(Duration.ZERO, Duration.ZERO, 0, 0);

    Degradation {
        if (delay.isNegative() || jitter.isNegative() || !(loss >= 0 && loss <= 1) || bytesPerSecond < 0) {
            throw new IllegalArgumentException(
                    "delay, jitter and rate must not be negative, and loss must be from 0 to 1");
        }
    }
}
