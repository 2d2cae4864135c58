package io.tidemark.mirror.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.text.internal.JaasEntry;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** PLAIN or SCRAM. Immutable, and not a record, which would print the password. */
final class PasswordLogin implements SaslLogin.Mechanism {
    private static final String JAAS = SaslLogin.JAAS;
    private static final String PASSWORD = "sasl.password";
    private static final Pattern TYPOGRAPHIC_QUOTE = Pattern.compile("=\\s*[\\u2018-\\u201f]");

    private final String mechanism;
    private final String user;
    private final String password;
    private final boolean isToken;
    private final String warning;

    private PasswordLogin(String mechanism, Map<String, String> options, String warning) {
        this.mechanism = mechanism;
        this.user = options.getOrDefault("username", "");
        this.password = options.getOrDefault("password", "");
        this.isToken = "true".equalsIgnoreCase(options.get("tokenauth"));
        this.warning = warning;
    }

    static PasswordLogin of(SourceFile file, String mechanism) {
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
        PasswordLogin login = new PasswordLogin(mechanism, options, warning);
        if (login.user.isEmpty() || login.password.isEmpty()) {
            throw file.invalid(
                    JAAS,
                    jaas.isEmpty()
                            ? "is needed, or else sasl.username and " + PASSWORD
                            : "needs the options username and password");
        }
        return login;
    }

    @Override
    public CompletableFuture<SaslAuthenticateMessages.Response> run(BrokerChannel channel, Dial.Means means) {
        return ScramMechanism.named(mechanism)
                .map(scram -> scram(scram, channel, means))
                .orElseGet(() -> authenticate(channel, ("\0" + user + "\0" + password).getBytes(UTF_8)));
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
        // With PLAIN, the source knows the password and could repeat it.
        return SaslLogin.send(
                channel,
                token,
                reason -> "the login with " + mechanism + " has failed; check the user and the password" + warning
                        + (reason.contains(password) ? "" : ". The source says: " + reason));
    }
}
