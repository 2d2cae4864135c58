package io.tidemark.mirror.net;

import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.text.internal.JaasEntry;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/** GSSAPI (RFC 4752) with a keytab. The source must prove its name too. */
record KerberosLogin(Tickets.Owner owner, String service) implements SaslLogin.Mechanism {
    static final String GSSAPI = "GSSAPI";

    private static final String KEYTAB = "sasl.kerberos.keytab";
    private static final String PRINCIPAL = "sasl.kerberos.principal";

    static final String NEEDS = "that needs the options keyTab and principal in " + SaslLogin.JAAS + ", or else "
            + KEYTAB + " and " + PRINCIPAL + "; a ticket cache is not used";

    @SuppressWarnings("ArrayRecordComponent") // passed on, never compared or printed
    private record Begun(SaslClient client, byte[] token) {}

    /** Empty if the file lacks the keytab or the principal. */
    static Optional<KerberosLogin> of(SourceFile file) {
        Map<String, String> options = file.value(SaslLogin.JAAS)
                .map(text -> JaasEntry.parse(text)
                        .orElseThrow(() -> file.invalid(
                                SaslLogin.JAAS,
                                "must have the form: LoginModule required keyTab=\"...\" principal=\"...\";"))
                        .options())
                .orElse(Map.of());
        Optional<String> keytab = option(options, "keyTab").or(() -> file.value(KEYTAB));
        Optional<String> principal = option(options, "principal").or(() -> file.value(PRINCIPAL));
        if (keytab.isEmpty() || principal.isEmpty()) {
            return Optional.empty();
        }
        Path path = file.resolve(
                options.containsKey("keyTab") ? SaslLogin.JAAS : KEYTAB,
                keytab.get().replaceFirst("(?i)^file:", ""));
        String service = option(options, "serviceName")
                .or(() -> file.value("sasl.kerberos.service.name"))
                .orElse("kafka");
        return Optional.of(new KerberosLogin(new Tickets.Owner(path, principal.get()), service));
    }

    private static Optional<String> option(Map<String, String> options, String name) {
        return Optional.ofNullable(options.get(name)).filter(value -> !value.isEmpty());
    }

    @Override
    public CompletableFuture<SaslAuthenticateMessages.Response> run(BrokerChannel channel, Dial.Means means) {
        Tickets tickets = means.tickets().apply(owner);
        InetSocketAddress source = channel.remoteAddress();
        // For an IP address this looks up the name, as Kafka's Java client does.
        return tickets.use(() -> begin(source.getHostName()))
                .thenComposeAsync(begun -> exchange(channel, begun.client(), begun.token()), means.io())
                .whenComplete((response, thrown) -> {
                    // The cached tickets may be for keys that have been replaced.
                    if (thrown != null
                            && Failures.unwrap(thrown) instanceof SourceException failure
                            && failure.kind() == Kind.DENIED) {
                        tickets.renewAtNextUse();
                    }
                });
    }

    /** The only step that may call the KDC. */
    private Begun begin(String host) {
        try {
            SaslClient client = Sasl.createSaslClient(
                    new String[] {GSSAPI},
                    null,
                    service,
                    host,
                    Map.of(Sasl.QOP, "auth", Sasl.SERVER_AUTH, "true"),
                    null);
            return new Begun(client, client.evaluateChallenge(new byte[0]));
        } catch (SaslException e) {
            throw Tickets.failure(
                    "the KDC gives no ticket for the host " + host + "; check sasl.kerberos.service.name", e);
        }
    }

    private static CompletableFuture<SaslAuthenticateMessages.Response> exchange(
            BrokerChannel channel, SaslClient client, byte[] token) {
        return SaslLogin.send(channel, token, reason -> "the login with GSSAPI has failed. The source says: " + reason)
                .thenCompose(response -> client.isComplete()
                        ? CompletableFuture.completedFuture(response)
                        : exchange(channel, client, reply(client, response.authBytes())));
    }

    private static byte[] reply(SaslClient client, byte[] challenge) {
        try {
            return Objects.requireNonNullElse(client.evaluateChallenge(challenge), new byte[0]);
        } catch (SaslException | RuntimeException e) {
            throw new SourceException(
                    Kind.DENIED, "the source has not proven its Kerberos name: " + Failures.reason(e));
        }
    }
}
