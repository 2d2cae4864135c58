package io.tidemark.server.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.certificates.TestIssuer;
import io.tidemark.certificates.TestIssuer.Key;
import io.tidemark.core.config.OAuthConfig;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Finding;
import io.tidemark.model.Principal;
import io.tidemark.server.kafka.sasl.Lifetime;
import io.tidemark.server.kafka.sasl.SaslMechanisms;
import io.tidemark.server.kafka.sasl.SaslStep;
import io.tidemark.server.security.LoginQueue;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenVerifierTest {
    private static final Key RSA = Key.generate("first", "RSA");
    private static final Key NEXT = Key.generate("next", "EC");
    private static final Duration REFRESH = Duration.ofMinutes(5);
    private static final Duration SKEW = Duration.ofSeconds(30);

    private final ManualClock clock = new ManualClock(1_800_000_000_000L, 0);
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final TestIssuer issuer = new TestIssuer(clock::wallMs, RSA);
    private final Queue<Runnable> fetches = new ArrayDeque<>();
    private final List<TokenVerdict> verdicts = new ArrayList<>();
    private final OAuthConfig config = new OAuthConfig(
            keysAt(URI.create("https://issuer.example.net/keys?code=sesame")),
            TestIssuer.ISSUER,
            List.of("other", TestIssuer.AUDIENCE),
            "sub",
            SKEW);
    private final SigningKeys keys = new SigningKeys(config.keys(), this::serve, fetches::add, scheduler, clock);
    private final TokenVerifier verifier = new TokenVerifier(config, keys, new LoginQueue(Runnable::run, 1), clock);
    private boolean down;
    private int served;

    private static OAuthConfig.Keys keysAt(URI url) {
        return new OAuthConfig.Keys(url, Optional.empty(), REFRESH, Duration.ofMillis(100), Duration.ofSeconds(10));
    }

    private String serve() throws IOException {
        served++;
        if (down) {
            throw new IOException("the connection failed");
        }
        return issuer.keySet();
    }

    @BeforeEach
    void start() {
        keys.start(registry);
    }

    private void pass(Duration time) {
        for (long leftMs = time.toMillis(); leftMs >= 0; leftMs -= 100) {
            scheduler.advance(Duration.ofMillis(Math.min(100, leftMs)));
            while (!fetches.isEmpty()) {
                fetches.remove().run();
            }
        }
    }

    private TokenVerdict verdict(String token) {
        verdicts.clear();
        verifier.verify("192.0.2.1", token, verdicts::add);
        pass(Duration.ZERO);
        if (verdicts.isEmpty()) {
            pass(SigningKeys.MIN_PAUSE);
        }
        assertThat(verdicts).hasSize(1);
        return verdicts.get(0);
    }

    private String refusal(String token) {
        TokenVerdict verdict = verdict(token);
        assertThat(verdict).isInstanceOf(TokenVerdict.Refused.class);
        return ((TokenVerdict.Refused) verdict).reason();
    }

    private void assertAccepts(String token) {
        assertThat(verdict(token)).isInstanceOf(TokenVerdict.Accepted.class);
    }

    @Test
    void shouldAcceptATokenThatCameBeforeTheFirstKeysAndRememberItUntilItExpires() {
        String token = issuer.token("auth0|abc", 60);
        long expiresMs = clock.wallMs() + 60_000;

        assertThat(verdict(token))
                .isEqualTo(new TokenVerdict.Accepted(new Principal("auth0|abc"), expiresMs, expiresMs + 30_000));
        pass(Duration.ofMillis(89_999));
        assertThat(verifier.recall(token)).isPresent();
        pass(Duration.ofMillis(1));
        assertThat(verifier.recall(token)).isEmpty();
        assertThat(refusal(token)).isEqualTo("the token expired at 2027-01-15T08:01:00Z");
    }

    @Test
    void shouldRefuseEachBadTokenAndQuoteNone() {
        issuer.badTokens("app").forEach((reason, token) -> {
            assertThat(refusal(token)).contains(reason).doesNotContain(token);
            assertThat(verifier.recall(token)).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            exp | ''         | no time of expiry
            exp | "soon"     | not a well-formed JWT: its claim "exp" is not of the type
            jti | 5          | its claim "jti" is not of the type
            nbf | 1800000031 | not valid before
            iss | ''         | issuer (none)
            aud | ''         | audience "[]"
            aud | [null]     | audience
            sub | ''         | claim "sub" is missing
            sub | "a\\nb"    | cannot name a caller
            sub | "*"        | cannot name a caller
            """)
    void shouldRefuseAClaimThatIsMissingOrWrong(String claim, String value, String reason) {
        assertThat(refusal(issuer.token("app", 600, claim, value))).contains(reason);
    }

    @Test
    void shouldRefuseTheClaimsOfOneTokenWithTheSignatureOfAnother() {
        String[] own = issuer.token("app", 600).split("\\.", -1);
        String[] wanted = issuer.token("admin", 600).split("\\.", -1);

        assertThat(refusal(own[0] + "." + wanted[1] + "." + own[2])).contains("signature is wrong");
        assertThat(refusal(own[0] + "." + wanted[1] + ".")).contains("not a well-formed JWT");
    }

    @Test
    void shouldTakeLargeTokensUpToTheLimit() {
        assertAccepts(issuer.token("app", 600, "groups", '"' + "g".repeat(23_000) + '"'));
        assertThat(refusal(issuer.token("app", 600, "groups", '"' + "g".repeat(25_000) + '"')))
                .contains("larger than 32768 bytes");
    }

    @Test
    void shouldFetchANewKeyAtOnceAndForgetAWithdrawnOne() {
        String old = issuer.token("app", 3_600);
        assertAccepts(old);

        issuer.rotateTo(NEXT);
        assertAccepts(issuer.token("app", 3_600));
        assertAccepts(old);
        issuer.withdrawOldKeys();
        pass(REFRESH);

        assertThat(verifier.recall(old)).isEmpty();
        assertThat(refusal(old)).contains("signed by no key");
    }

    @Test
    void shouldFetchANewKeyWithTheIdOfTheOldOne() {
        assertAccepts(issuer.token("app", 600));

        issuer.rotateTo(new Key(RSA.id(), NEXT.pair()));
        issuer.withdrawOldKeys();

        assertAccepts(issuer.token("app", 600));
    }

    @Test
    void shouldNotRefuseByAFetchThatBeganBeforeTheTokenCame() {
        verifier.verify("192.0.2.1", issuer.sign(NEXT, issuer.claims("app", 600)), verdicts::add);
        pass(Duration.ZERO);
        assertThat(verdicts).isEmpty();

        issuer.rotateTo(NEXT);
        pass(SigningKeys.MIN_PAUSE);

        assertThat(verdicts).singleElement().isInstanceOf(TokenVerdict.Accepted.class);
    }

    @Test
    void shouldFetchOnceASecondForUnknownKeysAndDelayNoGoodToken() {
        String foreign = issuer.sign(NEXT, issuer.claims("app", 600));
        List<TokenVerdict> ofForeign = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            verifier.verify("192.0.2.2", foreign, ofForeign::add);
            pass(Duration.ofMillis(100));
        }
        verifier.verify("192.0.2.2", foreign, ofForeign::add).cancel();

        verifier.verify("192.0.2.1", issuer.token("app", 600), verdicts::add);

        assertThat(verdicts).singleElement().isInstanceOf(TokenVerdict.Accepted.class);
        pass(SigningKeys.MIN_PAUSE);
        assertThat(served).isLessThanOrEqualTo(5);
        assertThat(ofForeign).hasSize(30).allMatch(TokenVerdict.Refused.class::isInstance);
    }

    @Test
    void shouldKeepItsKeysThroughAnOutageAndReportIt() {
        pass(Duration.ZERO);
        down = true;
        pass(REFRESH.plusHours(1));

        assertThat(served).isBetween(360, 370);
        assertAccepts(issuer.token("app", 600));
        assertThat(verdict(issuer.sign(NEXT, issuer.claims("app", 600)))).isInstanceOf(TokenVerdict.Undecided.class);
        assertThat(keys.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Finding.Kind.TOKEN_KEYS_UNAVAILABLE);
            assertThat(finding.text()).contains("https://issuer.example.net/keys: the connection failed");
        });
        assertThat(registry.get("tidemark.oauth.keys.failing").gauge().value()).isOne();
        assertThat(registry.get("tidemark.oauth.keys").gauge().value()).isOne();

        down = false;
        pass(Duration.ofSeconds(10));
        assertThat(keys.findings()).isEmpty();
        assertThat(registry.get("tidemark.oauth.keys.failing").gauge().value()).isZero();
    }

    @Test
    void shouldSkipTheKeysThatItCannotUse() throws Exception {
        String others = "{\"kty\":\"oct\",\"k\":\"c2VjcmV0\"},{\"kty\":\"RSA\"},{\"kty\":\"new\"},"
                + "{\"kty\":\"RSA\",\"n\":\"AQABAQAB\",\"e\":\"AQAB\"},"
                + "{\"kty\":\"EC\",\"crv\":\"BP-256\",\"x\":\"AQAB\",\"y\":\"AQAB\"},"
                + NEXT.json().replace("{", "{\"use\":\"enc\",");

        assertThat(KeySet.parse("{\"keys\":[" + others + "," + RSA.json() + "]}"))
                .singleElement()
                .satisfies(key -> assertThat(key.getKeyID()).isEqualTo("first"));
        assertThatThrownBy(() -> KeySet.parse("{\"keys\":[" + others + "]}"))
                .hasMessageContaining("has 0 signing keys");
        assertThatThrownBy(() -> KeySet.parse("{\"jwks_uri\":\"x\"}")).hasMessageContaining("discovery document");
        assertThatThrownBy(() -> KeySet.parse("<html>")).hasMessage("it is not a JSON Web Key Set");
    }

    @Test
    void shouldReadKeysFromAFileAsAnEditorSavesIt(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("my keys.json");
        KeySource source = KeySource.of(keysAt(file.toUri()));
        assertThatThrownBy(source::read).hasMessage("there is no such file");

        Files.writeString(file, issuer.keySet() + "\r\n", StandardCharsets.UTF_16);

        assertThat(KeySet.parse(source.read())).hasSize(1);
    }

    /** In the message, ~ stands for the separator 0x01. */
    private SaslStep login(String message, String token) {
        List<SaslStep> steps = new ArrayList<>();
        SaslMechanisms.ofTokens(verifier)
                .start("192.0.2.1")
                .evaluate(message.replace('~', '\u0001').replace("TOKEN", token).getBytes(UTF_8), steps::add);
        pass(Duration.ZERO);
        if (steps.isEmpty()) {
            pass(SigningKeys.MIN_PAUSE);
        }
        assertThat(steps).hasSize(1);
        return steps.get(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n,,~auth=Bearer TOKEN~~",
                "n,a=a=2Cb,~host=h~port=1~auth=bearer TOKEN\n~~",
                "y,,~auth=Bearer TOKEN~logicalCluster=lkc-1~identityPoolId=a b,c=d~~"
            })
    void shouldLogInBySaslWithAnyExtension(String message) {
        assertThat(login(message, issuer.token("a,b", 60))).isInstanceOfSatisfying(SaslStep.Success.class, success -> {
            assertThat(success.principal().name()).isEqualTo("a,b");
            assertThat(success.lifetime()).contains(new Lifetime(Duration.ofSeconds(60), Duration.ofSeconds(90)));
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "~", "TOKEN", "n,,~~", "p=tls-unique,,~auth=Bearer TOKEN~~", "n,a=admin,~auth=Bearer TOKEN~~"
            })
    void shouldRefuseAMalformedLoginOrOneForAnotherPrincipal(String message) {
        assertThat(login(message, issuer.token("app", 60))).isInstanceOf(SaslStep.Failure.class);
    }

    @Test
    void shouldGiveATokenThatIsOnlyToleratedTheRestOfTheTolerance() {
        assertThat(login("n,,~auth=Bearer TOKEN~~", issuer.token("app", -10)))
                .isInstanceOfSatisfying(
                        SaslStep.Success.class,
                        success -> assertThat(success.lifetime())
                                .contains(new Lifetime(Duration.ofSeconds(20), Duration.ofSeconds(20))));
    }

    @Test
    void shouldLetASaslClientRetryWhileThereAreNoKeys() {
        down = true;

        assertThat(login("n,,~auth=Bearer TOKEN~~", issuer.token("app", 60))).isInstanceOf(SaslStep.Busy.class);
    }
}
