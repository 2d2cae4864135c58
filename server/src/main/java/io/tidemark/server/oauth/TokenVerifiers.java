package io.tidemark.server.oauth;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.config.OAuthConfig;
import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.model.Finding;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.health.HealthCheck;
import io.tidemark.server.security.LoginQueue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The verifiers of one broker. Listeners with the same issuer share its keys, which are fetched until the scheduler closes. */
public final class TokenVerifiers implements HealthCheck {
    private static final Logger LOG = LoggerFactory.getLogger(TokenVerifiers.class);

    private final Scheduler scheduler;
    private final Clock clock;
    private final MeterRegistry registry;
    private final LoginQueue queue =
            LoginQueue.start("tidemark-tokens", Runtime.getRuntime().availableProcessors());
    private final ThreadFactory fetchers = new NamedDaemons("tidemark-token-keys");
    private final Map<OAuthConfig.Keys, SigningKeys> keys = new ConcurrentHashMap<>();

    public TokenVerifiers(Scheduler scheduler, Clock clock, MeterRegistry registry) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.registry = registry;
    }

    /** Throws what {@link #open} would. It contacts nobody. */
    public static void checkFiles(OAuthConfig config) throws IOException {
        var _ = KeySource.of(config.keys());
    }

    /** Begins to fetch the keys, and does not wait for them. For the thread that starts the broker. */
    public TokenVerifier open(OAuthConfig config) throws IOException {
        SigningKeys shared = keys.get(config.keys());
        if (shared == null) {
            if (config.keys().url().getScheme().equalsIgnoreCase("http")) {
                LOG.warn(
                        "sasl.oauthbearer.jwks.endpoint.url is not https: whoever can alter its traffic can forge tokens");
            }
            shared = new SigningKeys(
                    config.keys(),
                    KeySource.of(config.keys()),
                    fetch -> fetchers.newThread(fetch).start(),
                    scheduler,
                    clock);
            keys.put(config.keys(), shared);
            shared.start(registry);
        }
        return new TokenVerifier(config, shared, queue, clock);
    }

    @Override
    public List<Finding> findings() {
        return keys.values().stream().flatMap(each -> each.findings().stream()).toList();
    }
}
