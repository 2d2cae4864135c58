package io.tidemark.server.kafka.sasl;

import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.model.Principal;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** PLAIN (RFC 4616). The password is checked against the user's SCRAM-SHA-256 credential or, without one, that for SCRAM-SHA-512. */
final class PlainSession implements SaslSession {
    private final Supplier<StoredUsers> users;
    private final Executor hashing;

    PlainSession(Supplier<StoredUsers> users, Executor hashing) {
        this.users = users;
        this.hashing = hashing;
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
            try {
                hashing.execute(() -> result.accept(verify(parts[1], parts[2])));
            } catch (RejectedExecutionException e) {
                result.accept(new SaslStep.Busy("PLAIN: too many passwords are waiting to be checked"));
            }
        }
    }

    private SaslStep verify(String user, String password) {
        StoredUsers known = users.get();
        Optional<ScramCredential> stored = known.credential(user, ScramMechanism.SCRAM_SHA_256)
                .or(() -> known.credential(user, ScramMechanism.SCRAM_SHA_512));
        // An unknown user costs the same hashing as a known one.
        ScramCredential expected = stored.orElse(known.decoy(user, ScramMechanism.SCRAM_SHA_256));
        byte[] salted =
                expected.mechanism().saltedPassword(password.toCharArray(), expected.salt(), expected.iterations());
        ScramCredential given =
                ScramCredential.ofSaltedPassword(expected.mechanism(), expected.iterations(), expected.salt(), salted);
        return MessageDigest.isEqual(given.storedKey(), expected.storedKey()) && stored.isPresent()
                ? new SaslStep.Success(new Principal(user), new byte[0])
                : failure(SaslMechanisms.mismatch(user, stored.isPresent()));
    }

    private static SaslStep failure(String reason) {
        return new SaslStep.Failure("PLAIN: " + reason);
    }
}
