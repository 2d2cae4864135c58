package io.tidemark.core.config;

import static io.tidemark.core.config.SecurityKeys.require;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The keys of bearer tokens and of re-authentication. */
final class SaslKeys {
    static final ConfigKey<Long> MAX_REAUTH = ConfigKey.longInteger("connections.max.reauth.ms", 0, Long.MAX_VALUE)
            .withDefault("0")
            .doc("A SASL client must authenticate again within this time; 0 means only when its token expires.");
    static final ConfigKey<Integer> CLOCK_SKEW = ConfigKey.integer("sasl.oauthbearer.clock.skew.seconds", 0, 86_400)
            .withDefault("30")
            .doc("A token is accepted for this long before and after its period of validity.");
    static final ConfigKey<List<String>> AUDIENCES = ConfigKey.of(
                    "sasl.oauthbearer.expected.audience",
                    "list, separated by commas",
                    text -> text.isEmpty()
                            ? List.<String>of()
                            : ConfigKey.list("").parse(text))
            .withDefault("")
            .doc("A token's claim aud must have one of these. Required for tokens.");
    static final ConfigKey<String> ISSUER = ConfigKey.string("sasl.oauthbearer.expected.issuer")
            .withDefault("")
            .doc("A token's claim iss must be exactly this. Required for tokens.");
    static final ConfigKey<String> JWKS_URL = ConfigKey.string("sasl.oauthbearer.jwks.endpoint.url")
            .withDefault("")
            .doc("The https, http or file URL of the issuer's public keys; empty turns tokens off.");
    static final ConfigKey<Optional<Path>> CA_FILE = SecurityKeys.file("sasl.oauthbearer.jwks.endpoint.ca.file")
            .doc("PEM file with the authorities that are trusted for the issuer; empty means those of the JVM.");
    static final ConfigKey<Optional<Path>> TOKEN_FILE = SecurityKeys.file("sasl.oauthbearer.jwks.endpoint.token.file")
            .doc("File with a bearer token that each fetch of the keys reads and sends, as Kubernetes asks.");
    static final ConfigKey<Duration> REFRESH = ConfigKey.millis("sasl.oauthbearer.jwks.endpoint.refresh.ms", 100)
            .withDefault("300000")
            .doc("Interval between fetches of the issuer's keys. A token with an unknown key causes one at once.");
    static final ConfigKey<Duration> BACKOFF = ConfigKey.millis("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", 1)
            .withDefault("100")
            .doc("Pause after a failed fetch of the issuer's keys. It doubles with each failure.");
    static final ConfigKey<Duration> MAX_BACKOFF = ConfigKey.millis(
                    "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", 1)
            .withDefault("10000")
            .doc("The longest pause after a failed fetch of the issuer's keys.");
    static final ConfigKey<String> SUBJECT_CLAIM = ConfigKey.string("sasl.oauthbearer.sub.claim.name")
            .withDefault("sub")
            .doc("The claim of a token that names its principal.");

    static final List<ConfigKey<?>> ALL = List.of(
            MAX_REAUTH,
            KerberosKeys.KEYTAB,
            KerberosKeys.RULES,
            KerberosKeys.SERVICE,
            CLOCK_SKEW,
            AUDIENCES,
            ISSUER,
            JWKS_URL,
            CA_FILE,
            TOKEN_FILE,
            REFRESH,
            BACKOFF,
            MAX_BACKOFF,
            SUBJECT_CLAIM);

    private SaslKeys() {}

    /**
     * Throws {@link IllegalArgumentException} if a key is missing that another needs.
     *
     * @param mechanisms those that the listener offers
     */
    static SaslConfig read(Config config, List<String> mechanisms) {
        boolean hasKeys = !config.value(JWKS_URL).isEmpty();
        require(
                hasKeys || !mechanisms.contains(SaslConfig.OAUTHBEARER),
                KafkaKeys.SASL_MECHANISMS,
                JWKS_URL + " for OAUTHBEARER: unsigned tokens are never accepted");
        return new SaslConfig(
                Duration.ofMillis(config.value(MAX_REAUTH)), hasKeys ? Optional.of(oauth(config)) : Optional.empty());
    }

    private static OAuthConfig oauth(Config config) {
        require(!config.value(ISSUER).isEmpty(), JWKS_URL, ISSUER + ": several issuers may share their keys");
        require(
                !config.value(AUDIENCES).isEmpty(),
                JWKS_URL,
                AUDIENCES + ": without it, a token for any other service of the issuer would be accepted");
        require(!config.value(SUBJECT_CLAIM).isEmpty(), JWKS_URL, SUBJECT_CLAIM.name());
        require(
                config.value(TOKEN_FILE).isEmpty() || config.value(JWKS_URL).matches("(?i)https:.*"),
                TOKEN_FILE,
                "an https URL in " + JWKS_URL);
        return new OAuthConfig(
                new OAuthConfig.Keys(
                        url(config.value(JWKS_URL)),
                        config.value(CA_FILE),
                        config.value(REFRESH),
                        config.value(BACKOFF),
                        config.value(MAX_BACKOFF),
                        config.value(TOKEN_FILE)),
                config.value(ISSUER),
                config.value(AUDIENCES),
                config.value(SUBJECT_CLAIM),
                Duration.ofSeconds(config.value(CLOCK_SKEW)));
    }

    /** Not the key's parser, whose errors quote the value: a URL may hold a password. */
    private static URI url(String text) {
        String expected = "a URL such as https://host/path or file:/path, without a user or a password";
        require(text.matches("(?i)https?://[^/@]+(/.*)?|file:(/|///)[^/?#][^?#]*"), JWKS_URL, expected);
        try {
            URI url = new URI(text);
            require(
                    url.getHost() != null || url.getAuthority() == null,
                    JWKS_URL,
                    "a valid port, and a host name without an underscore");
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("\"" + JWKS_URL + "\" needs " + expected + ": " + e.getReason());
        }
    }
}
