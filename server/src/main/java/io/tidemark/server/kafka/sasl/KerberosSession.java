package io.tidemark.server.kafka.sasl;

import io.tidemark.core.config.internal.KerberosConfig;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.security.LoginQueue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** GSSAPI (RFC 4752), without a security layer. It never calls a KDC. */
final class KerberosSession implements SaslSession {
    /** Active Directory puts all of a user's groups into the ticket. */
    private static final int MAX_FRAME_BYTES = 128 << 10;

    private static final byte[] NO_TOKEN = {};

    private final String clientHost;
    private final Acceptor acceptor;
    private Cancellable waiting = () -> {};

    /** Null until a ticket is accepted. The queue sets it before it gives that result, and no token is evaluated until then. */
    private @Nullable SaslServer server;

    /** What the sessions of a listener share. */
    record Acceptor(KerberosConfig config, ServiceKeytab keytab, String defaultRealm, LoginQueue queue) {}

    KerberosSession(String clientHost, Acceptor acceptor) {
        this.clientHost = clientHost;
        this.acceptor = acceptor;
    }

    @Override
    public void evaluate(byte[] token, Consumer<SaslStep> result) {
        // The frames of a client that authenticates again have a higher limit.
        if (token.length > MAX_FRAME_BYTES) {
            result.accept(TicketFailures.refuse("the message is too long"));
            return;
        }
        if (server == null) {
            waiting = acceptor.queue().add(clientHost, "", () -> result.accept(checkTicket(token)));
        } else {
            // The two steps after a valid ticket are a checksum each, and need not wait behind other clients' tickets.
            result.accept(proceed(server, token));
        }
    }

    private SaslStep checkTicket(byte[] token) {
        TicketLabel label = TicketLabel.of(token).orElse(null);
        if (label == null) {
            return TicketFailures.refuse("the message holds no Kerberos ticket");
        }
        ServiceKeytab keytab = acceptor.keytab();
        Map<KerberosKey, String> failures = new LinkedHashMap<>();
        Optional<SaslStep> verdict = tryKeys(token, label.candidates(keytab.keys()), failures);
        if (verdict.isPresent()) {
            return verdict.get();
        }
        // The key may be new.
        keytab.reload();
        List<KerberosKey> keys = keytab.keys();
        return tryKeys(token, label.candidates(keys), failures)
                .orElseGet(() -> TicketFailures.ofKey(label, keys, failures.values()));
    }

    /** One at a time, since the JDK tries only one of those that it is given. Skips the keys in {@code failures}, and adds to it. */
    private Optional<SaslStep> tryKeys(byte[] token, List<KerberosKey> keys, Map<KerberosKey, String> failures) {
        for (KerberosKey key : keys) {
            if (failures.containsKey(key)) {
                continue;
            }
            try {
                return Optional.of(accept(token, key));
            } catch (SaslException | RuntimeException e) {
                // The JDK's decoders throw unchecked exceptions too.
                String detail = TicketFailures.detail(e);
                Optional<SaslStep> verdict = TicketFailures.ofOpened(detail);
                if (verdict.isPresent()) {
                    return verdict;
                }
                failures.put(key, detail);
            }
        }
        return Optional.empty();
    }

    private SaslStep accept(byte[] token, KerberosKey key) throws SaslException {
        // Without a host's name, the server accepts the key for any host.
        Callable<SaslServer> create = () -> Sasl.createSaslServer(
                KerberosConfig.GSSAPI,
                acceptor.config().service(),
                null,
                Map.of(Sasl.QOP, "auth"),
                KerberosSession::ignoreAuthorizationId);
        SaslServer created = Subject.callAs(new Subject(true, Set.of(), Set.of(), Set.of(key)), create);
        byte[] reply = created.evaluateResponse(token);
        server = created;
        return new SaslStep.Challenge(reply);
    }

    private SaslStep proceed(SaslServer started, byte[] token) {
        try {
            byte[] reply = started.evaluateResponse(token);
            return started.isComplete() ? identify(started.getAuthorizationID()) : new SaslStep.Challenge(reply);
        } catch (SaslException | RuntimeException e) {
            return TicketFailures.refuse("the exchange after the ticket has failed: " + TicketFailures.detail(e));
        }
    }

    private SaslStep identify(String kerberosName) {
        try {
            return new SaslStep.Success(
                    acceptor.config().names().principal(kerberosName, acceptor.defaultRealm()), NO_TOKEN);
        } catch (IllegalArgumentException e) {
            return TicketFailures.refuse(kerberosName + " is not accepted: " + e.getMessage());
        }
    }

    /** Clients put anything there: kafka-python sends the broker's name. */
    private static void ignoreAuthorizationId(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof AuthorizeCallback names) {
                names.setAuthorized(true);
                names.setAuthorizedID(names.getAuthenticationID());
            }
        }
    }

    @Override
    public void cancel() {
        waiting.cancel();
    }

    @Override
    public OptionalInt maxFrameBytes() {
        return OptionalInt.of(MAX_FRAME_BYTES);
    }

    @Override
    public boolean endsWithToken() {
        return false;
    }
}
