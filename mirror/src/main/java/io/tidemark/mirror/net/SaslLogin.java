package io.tidemark.mirror.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.text.internal.JaasEntry;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** A user's login with PLAIN or SCRAM. Immutable, and not a record, which would print the password. */
final class SaslLogin {
    static final String JAAS = "sasl.jaas.config";

    private static final String MECHANISM = "sasl.mechanism";
    private static final String PASSWORD = "sasl.password";
    private static final String SUPPORTED = "PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512";
    private static final Pattern TYPOGRAPHIC_QUOTE = Pattern.compile("=\\s*[\\u2018-\\u201f]");

    private final String mechanism;
    private final String user;
    private final String password;
    private final boolean isToken;
    private final String warning;

    private SaslLogin(String mechanism, Map<String, String> options, String warning) {
        this.mechanism = mechanism;
        this.user = options.getOrDefault("username", "");
        this.password = options.getOrDefault("password", "");
        this.isToken = "true".equalsIgnoreCase(options.get("tokenauth"));
        this.warning = warning;
    }

    static SaslLogin of(SourceFile file) {
        String mechanism = mechanism(file);
        Optional<String> jaas = file.value(JAAS);
        Map<String, String> options = jaas.isEmpty()
                ? Map.of(
                        "username",
                        file.value("sasl.username").orElse(""),
                        "password",
                        file.value(PASSWORD).orElse(""))
                : JaasEntry.parse(jaas.get())
                        .orElseThrow(() -> file.invalid(
                                JAAS, "must have the form: LoginModule required username=\"...\" password=\"...\";"))
                        .options();
        String warning = jaas.filter(TYPOGRAPHIC_QUOTE.asPredicate()).isPresent()
                ? " (" + JAAS + " has typographic quotes, which count as part of a value)"
                : file.warning(jaas.isEmpty() ? PASSWORD : JAAS);
        SaslLogin login = new SaslLogin(mechanism, options, warning);
        if (login.user.isEmpty() || login.password.isEmpty()) {
            throw file.invalid(
                    JAAS,
                    jaas.isEmpty()
                            ? "is needed, or else sasl.username and " + PASSWORD
                            : "needs the options username and password");
        }
        return login;
    }

    private static String mechanism(SourceFile file) {
        String key = file.firstOf(MECHANISM, "sasl.mechanisms").orElse(MECHANISM);
        String name = file.value(key).orElse("").toUpperCase(Locale.ROOT);
        if (name.equals("PLAIN") || ScramMechanism.named(name).isPresent()) {
            return name;
        }
        String problem = switch (name) {
            case "" -> "is not set, which means Kerberos, and that is not supported";
            case "GSSAPI" -> "is GSSAPI, but Kerberos is not supported";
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
                .thenCompose(accepted -> ScramMechanism.named(mechanism)
                        .map(scram -> scram(scram, channel, means))
                        .orElseGet(() -> authenticate(channel, ("\0" + user + "\0" + password).getBytes(UTF_8))))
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

    private CompletableFuture<SaslAuthenticateMessages.Response> scram(
            ScramMechanism scram, BrokerChannel channel, Dial.Means means) {
        String nonce = HexFormat.of().formatHex(ScramCredential.randomBytes(means.randomness()));
        ScramClient client = new ScramClient(scram, user, nonce, isToken);
        return authenticate(channel, client.first())
                .thenCompose(challenge -> means.workers().run(() -> client.prove(challenge.authBytes(), password)))
                .thenComposeAsync(
                        proof -> authenticate(channel, proof.message()).thenApply(last -> {
                            proof.verify(last.authBytes());
                            return last;
                        }),
                        means.io());
    }

    private CompletableFuture<SaslAuthenticateMessages.Response> authenticate(BrokerChannel channel, byte[] token) {
        return channel.exchange(
                        SaslAuthenticateMessages.API,
                        version(channel, SaslAuthenticateMessages.API, 0),
                        new SaslAuthenticateMessages.Request(token))
                .thenApply(response -> {
                    if (response.errorCode() != KafkaError.NONE) {
                        // With PLAIN, the source knows the password and could repeat it.
                        String reason = Objects.requireNonNullElse(
                                response.errorMessage(), response.errorCode().name());
                        throw new SourceException(
                                Kind.DENIED,
                                "the login with " + mechanism + " has failed; check the user and the password" + warning
                                        + (reason.contains(password) ? "" : ". The source says: " + reason));
                    }
                    return response;
                });
    }
}
