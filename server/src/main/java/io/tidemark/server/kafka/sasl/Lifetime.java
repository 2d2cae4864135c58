package io.tidemark.server.kafka.sasl;

import java.time.Duration;
import java.util.Optional;

/**
 * How long a SASL session lasts, from its authentication (KIP-368).
 *
 * @param announced what the client is told
 * @param enforced after which its requests close the connection
 */
public record Lifetime(Duration announced, Duration enforced) {
    /** To clients 0 means for ever, so a credential that is just expiring must not give that (KAFKA-13848). */
    private static final Duration SHORTEST = Duration.ofMillis(1);

    /** About 24 days. Clients convert the time to nanoseconds, which must not overflow (KAFKA-14604). */
    private static final Duration LONGEST = Duration.ofMillis(Integer.MAX_VALUE);

    public Lifetime {
        announced = lesser(announced.compareTo(SHORTEST) < 0 ? SHORTEST : announced, LONGEST);
        enforced = lesser(enforced, LONGEST);
    }

    /**
     * That of a session; empty if it has no end.
     *
     * @param credential empty if it does not expire
     * @param maxSession zero for no limit
     */
    public static Optional<Lifetime> of(Optional<Lifetime> credential, Duration maxSession) {
        if (maxSession.isZero()) {
            return credential;
        }
        Lifetime own = credential.orElse(new Lifetime(maxSession, maxSession));
        return Optional.of(new Lifetime(lesser(own.announced, maxSession), lesser(own.enforced, maxSession)));
    }

    private static Duration lesser(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
