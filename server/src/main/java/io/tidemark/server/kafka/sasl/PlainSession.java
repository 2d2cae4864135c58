package io.tidemark.server.kafka.sasl;

import io.tidemark.runtime.Cancellable;
import io.tidemark.server.security.LoginQueue;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** PLAIN (RFC 4616). */
final class PlainSession implements SaslSession {
    private final String clientHost;
    private final Passwords passwords;
    private final LoginQueue queue;
    private Cancellable waiting = () -> {};

    PlainSession(String clientHost, Passwords passwords, LoginQueue queue) {
        this.clientHost = clientHost;
        this.passwords = passwords;
        this.queue = queue;
    }

    @Override
    public void evaluate(byte[] token, Consumer<SaslStep> result) {
        if (token.length > SaslMechanisms.MAX_TOKEN_BYTES) {
            result.accept(failure("the message is too long"));
            return;
        }
        String[] parts = new String(token, StandardCharsets.UTF_8).split("\0", -1);
        if (parts.length != 3 || parts[1].isEmpty() || parts[2].isEmpty()) {
            result.accept(failure("the message is malformed, or lacks the user name or the password"));
        } else if (!parts[0].isEmpty() && !parts[0].equals(parts[1])) {
            result.accept(failure("the authorization id differs from the user name"));
        } else {
            waiting = queue.add(clientHost, parts[1], () -> result.accept(passwords.check(parts[1], parts[2])));
        }
    }

    @Override
    public void cancel() {
        waiting.cancel();
    }

    static SaslStep failure(String reason) {
        return new SaslStep.Failure("PLAIN: " + reason);
    }
}
