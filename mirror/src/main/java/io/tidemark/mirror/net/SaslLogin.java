package io.tidemark.mirror.net;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.model.ScramMechanism;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A login at a source: the choice of a mechanism, and the requests that carry its tokens. Immutable. */
final class SaslLogin {
    static final String JAAS = "sasl.jaas.config";

    private static final String MECHANISM = "sasl.mechanism";
    private static final String SUPPORTED = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or GSSAPI";

    private final String mechanism;
    private final Mechanism steps;

    /** What follows the handshake. */
    interface Mechanism {
        /** Gives the source's last response, on the channel's loop. */
        CompletableFuture<SaslAuthenticateMessages.Response> run(BrokerChannel channel, Dial.Means means);
    }

    private SaslLogin(String mechanism, Mechanism steps) {
        this.mechanism = mechanism;
        this.steps = steps;
    }

    static SaslLogin of(SourceFile file) {
        String key = file.firstOf(MECHANISM, "sasl.mechanisms").orElse(MECHANISM);
        String name = file.value(key).orElse("").toUpperCase(Locale.ROOT);
        if (name.equals("PLAIN") || ScramMechanism.named(name).isPresent()) {
            return new SaslLogin(name, PasswordLogin.of(file, name));
        }
        if (name.isEmpty() || name.equals(KerberosLogin.GSSAPI)) {
            String chosen = name.isEmpty() ? "is not set, which means Kerberos" : "is GSSAPI";
            return new SaslLogin(
                    KerberosLogin.GSSAPI,
                    KerberosLogin.of(file)
                            .orElseThrow(() -> file.invalid(key, chosen + ", and " + KerberosLogin.NEEDS)));
        }
        String problem = switch (name) {
            case "OAUTHBEARER" -> "is OAUTHBEARER, but OAuth is not supported";
            case "AWS_MSK_IAM" -> "is AWS_MSK_IAM, but IAM is not supported";
            default -> "is unknown";
        };
        throw file.invalid(key, problem + "; use " + SUPPORTED + ", or mutual TLS");
    }

    /** Gives the session's lifetime in milliseconds, or 0 if it has no end. Called on the channel's loop; it may fail on another thread. */
    CompletableFuture<Long> run(BrokerChannel channel, Dial.Means means) {
        // Version 0 would be followed by tokens without Kafka's framing.
        int version = version(channel, SaslHandshakeMessages.API, 1);
        return channel.exchange(SaslHandshakeMessages.API, version, new SaslHandshakeMessages.Request(mechanism))
                .thenAccept(this::checkHandshake)
                .thenCompose(accepted -> steps.run(channel, means))
                .thenApply(SaslAuthenticateMessages.Response::sessionLifetimeMs);
    }

    private static int version(BrokerChannel channel, Api<?, ?> api, int oldest) {
        int version = channel.versions().newest(api);
        if (version < oldest) {
            throw new SourceException(
                    Kind.UNSUPPORTED,
                    "the source has no usable version of " + api.name() + "; check security.protocol");
        }
        return version;
    }

    private void checkHandshake(SaslHandshakeMessages.Response response) {
        KafkaError error = response.errorCode();
        if (error == KafkaError.ILLEGAL_SASL_STATE
                || (error != KafkaError.NONE && response.mechanisms().isEmpty())) {
            throw new SourceException(Kind.MISCONFIGURED, "this port does not use SASL; check security.protocol");
        } else if (error != KafkaError.NONE) {
            throw new SourceException(
                    Kind.DENIED,
                    "the source has not enabled " + mechanism + ", only " + response.mechanisms() + "; check "
                            + MECHANISM);
        }
    }

    /** @param refusal makes the failure's message from the source's reason */
    static CompletableFuture<SaslAuthenticateMessages.Response> send(
            BrokerChannel channel, byte[] token, UnaryOperator<String> refusal) {
        return channel.exchange(
                        SaslAuthenticateMessages.API,
                        version(channel, SaslAuthenticateMessages.API, 0),
                        new SaslAuthenticateMessages.Request(token))
                .thenApply(response -> {
                    if (response.errorCode() != KafkaError.NONE) {
                        String reason = Objects.requireNonNullElse(
                                response.errorMessage(), response.errorCode().name());
                        throw new SourceException(Kind.DENIED, refusal.apply(reason));
                    }
                    return response;
                });
    }
}
