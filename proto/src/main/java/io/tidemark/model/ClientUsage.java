package io.tidemark.model;

import java.util.List;

/**
 * What one client has used of one broker, on average over the last seconds.
 *
 * @param user its principal
 * @param host its IP address if it is anonymous, else empty
 * @param requestPercentage time spent handling its requests, in percent of one thread
 * @param throttledPercentage how much of the time it had to wait
 * @param throttledBy why it had to: a {@link QuotaKey#key}, or {@link #FAIR_SHARE}
 */
public record ClientUsage(
        String user,
        String host,
        String clientId,
        double bytesInPerSecond,
        double bytesOutPerSecond,
        double requestsPerSecond,
        double requestPercentage,
        double throttledPercentage,
        List<String> throttledBy) {
    /** The broker was overloaded, and the client used more than its share. */
    public static final String FAIR_SHARE = "fair_share";

    public ClientUsage {
        throttledBy = List.copyOf(throttledBy);
    }
}
