package io.tidemark.core.config;

import java.time.Duration;
import java.util.Optional;

/**
 * How long a listener's SASL sessions last, and which tokens it accepts.
 *
 * @param maxSession after which a client must authenticate again; zero for no limit
 * @param oauth empty if it accepts no tokens
 */
public record SaslConfig(Duration maxSession, Optional<OAuthConfig> oauth) {
    /** The name of the SASL mechanism for tokens. */
    public static final String OAUTHBEARER = "OAUTHBEARER";
}
