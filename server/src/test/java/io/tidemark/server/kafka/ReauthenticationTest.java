package io.tidemark.server.kafka;

import static io.tidemark.server.kafka.Frames.PRODUCE;
import static io.tidemark.server.kafka.Frames.fake;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaKey;
import io.tidemark.server.kafka.sasl.Lifetime;
import io.tidemark.server.kafka.sasl.SaslMechanism;
import io.tidemark.server.kafka.sasl.SaslMechanisms;
import io.tidemark.server.kafka.sasl.SaslSession;
import io.tidemark.server.kafka.sasl.SaslStep;
import io.tidemark.server.quota.Throttle;
import io.tidemark.server.quota.Throttle.Kind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** KIP-368. */
final class ReauthenticationTest {
    private static final Duration SESSION = Duration.ofSeconds(10);
    private static final int MAX_FRAME_BYTES = 128 << 10;

    /** The token "busy" gets no verdict, and any other is the principal, a space and the milliseconds that it has left. */
    private static final SaslMechanism TOKENS = new SaslMechanism() {
        @Override
        public String name() {
            return "FAKE";
        }

        @Override
        public SaslSession start(String clientHost) {
            return new SaslSession() {
                @Override
                public void evaluate(byte[] token, Consumer<SaslStep> result) {
                    result.accept(step(new String(token, ISO_8859_1).split(" ", -1)));
                }

                @Override
                public OptionalInt maxFrameBytes() {
                    return OptionalInt.of(MAX_FRAME_BYTES);
                }
            };
        }
    };

    private final ListenerRig rig = new ListenerRig();
    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(rig.clock));
    private final Map<Integer, Exchange<ByteBuffer>> started = new LinkedHashMap<>();
    private final KafkaContext context = rig.context(List.of(new Route<>(
            FakeApi.PRODUCE,
            Kind.PRODUCE,
            NeededLeaderships.none(),
            true,
            (request, exchange) -> started.put(request.id(), exchange))));

    private static SaslStep step(String[] words) {
        if (words[0].equals("busy")) {
            return new SaslStep.Busy("no keys");
        }
        Duration left = Duration.ofMillis(Long.parseLong(words[1]));
        return new SaslStep.Success(new Principal(words[0]), new byte[0], Optional.of(new Lifetime(left, left)));
    }

    private FakeClient open(SaslMechanism mechanism, Duration maxSession) {
        Login login = Login.bySasl(List.of(SaslMechanisms.limited(mechanism, maxSession)), ListenerRig::caller);
        FakeClient client = new FakeClient(context, loops, login);
        client.readsAtOnce = true;
        return client;
    }

    private static long lifetimeMs(FakeClient client) {
        return client.last().getLong(client.last().limit() - Long.BYTES);
    }

    private static byte[] login(String token) {
        return Frames.join(Frames.handshake(1, "FAKE"), Frames.of(36, 1, 2, Frames.token(token)));
    }

    private FakeClient alice() {
        return open(ListenerRig.MECHANISM, SESSION).send(login("alice:secret"));
    }

    private void respond(int id) {
        started.get(id).respond(ByteBuffer.allocate(0), ErrorCode.NONE);
        loops.runAll();
    }

    @ParameterizedTest
    @CsvSource({
        "5000, 0, 5000",
        "5000, 3000, 3000",
        "5000, 7000, 5000",
        // KAFKA-14604
        "9223372036854775807, 9223372036854775807, 2147483647"
    })
    void shouldAnnounceTheLesserOfTheTokensLifeAndTheSetting(long tokenMs, long settingMs, long expectedMs) {
        FakeClient client = open(TOKENS, Duration.ofMillis(settingMs)).send(login("alice " + tokenMs));

        assertThat(lifetimeMs(client)).isEqualTo(expectedMs);
        client.send(fake(PRODUCE, 3));
        assertThat(started).containsOnlyKeys(3);
    }

    @Test
    void shouldNotCloseAConnectionWhoseRenewalWaitsBehindThrottledRequests() {
        rig.shared
                .throttling()
                .adopt(List.of(new ClientQuota(
                        QuotaEntity.ofClient(QuotaEntity.Part.DEFAULT, QuotaEntity.Part.ABSENT),
                        Map.of(QuotaKey.PRODUCER_BYTE_RATE, 1.0))));
        FakeClient client = alice().send(fake(PRODUCE, 3));
        loops.advance(SESSION.dividedBy(2));
        started.get(3).caller().throttle().produced(100);
        respond(3);

        client.send(fake(PRODUCE, 4), login("alice:secret"));
        loops.advance(Throttle.MAX_WAIT);
        respond(4);

        assertThat(client.closed).isFalse();
        assertThat(lifetimeMs(client)).isEqualTo(SESSION.toMillis());
    }

    // KAFKA-13848
    @Test
    void shouldNotGiveAnEndlessSessionForATokenThatExpiresDuringItsCheck() {
        FakeClient client = open(TOKENS, Duration.ZERO).send(login("alice -1"), fake(PRODUCE, 3));

        assertThat(lifetimeMs(client)).isOne();
        assertThat(client.closed).isTrue();
        assertThat(started).isEmpty();
    }

    @Test
    void shouldRenewASessionBetweenPipelinedProducesAndKeepTheOrderOfResponses() {
        FakeClient client = alice();
        loops.advance(SESSION.minusSeconds(1));

        client.send(fake(PRODUCE, 10), fake(PRODUCE, 11), login("alice:secret"), fake(PRODUCE, 12));
        loops.advance(Duration.ofSeconds(2));
        respond(11);
        respond(10);
        respond(12);
        loops.advance(SESSION.minusMillis(1));
        client.send(fake(PRODUCE, 13));

        assertThat(client.responses).map(response -> response.getInt(4)).containsExactly(1, 2, 10, 11, 1, 2, 12);
        assertThat(started).containsOnlyKeys(10, 11, 12, 13);
        assertThat(client.closed).isFalse();
    }

    // KAFKA-9241
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldRespondToWhatIsOpenAndCloseAtTheFirstRequestAfterTheExpiry(int handshakeVersion) {
        byte[] password = handshakeVersion == 0 ? Frames.token("alice:secret") : Frames.authenticate("alice:secret");
        FakeClient client = open(ListenerRig.MECHANISM, SESSION)
                .send(Frames.handshake(handshakeVersion, "FAKE"), password, fake(PRODUCE, 10));
        loops.advance(SESSION);

        client.send(fake(PRODUCE, 11), login("alice:secret"));
        assertThat(client.closed).isFalse();
        respond(10);

        assertThat(client.last().getInt(4)).isEqualTo(10);
        assertThat(client.closed).isTrue();
        assertThat(started).containsOnlyKeys(10);
        assertThat(rig.disconnects()).isEqualTo("authentication=1");
    }

    @Test
    void shouldNotExtendASessionByAnExchangeThatIsNotFinished() {
        FakeClient client = alice().send(login("hello"));
        loops.advance(SESSION);

        client.send(fake(PRODUCE, 10));

        assertThat(client.closed).isTrue();
        assertThat(started).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"bob:secret, cannot change the principal from alice to bob", "alice:deleted, invalid user name"})
    void shouldCloseIfTheRenewalFails(String token, String message) {
        FakeClient client = alice().send(login(token), fake(PRODUCE, 10));
        loops.advance(Slot.FAILED_AUTHENTICATION_DELAY);

        assertThat((int) client.last().getShort(8)).isEqualTo(KafkaError.SASL_AUTHENTICATION_FAILED.code());
        assertThat(new String(client.last().array(), ISO_8859_1)).contains(message);
        assertThat(client.closed).isTrue();
        assertThat(started).isEmpty();
    }

    @Test
    void shouldCloseWithoutAFailureWhileThereIsNoVerdict() {
        FakeClient client = open(TOKENS, Duration.ZERO).send(login("busy"));

        assertThat(client.responses).hasSize(1);
        assertThat(rig.disconnects()).isEqualTo("unavailable=1");
    }

    // Fails if: Inbound charges the frames of a client that is not authenticated
    @Test
    void shouldKeepALargeLoginOutOfTheBudgetThatProducersWaitFor() {
        assertThat(context.limits().tryCharge(Integer.MAX_VALUE)).isTrue();

        FakeClient large = open(TOKENS, Duration.ZERO).send(login("alice 5000 " + "x".repeat(120_000)));

        assertThat(lifetimeMs(large)).isEqualTo(5_000);
    }

    @Test
    void shouldTakeALargerFrameForAToken() {
        FakeClient large = open(TOKENS, Duration.ZERO).send(login("alice 5000 " + "x".repeat(40_000)));
        open(TOKENS, Duration.ZERO).send(login("x".repeat(MAX_FRAME_BYTES)));

        assertThat(lifetimeMs(large)).isEqualTo(5_000);
        assertThat(rig.disconnects()).isEqualTo("oversized=1");
    }
}
