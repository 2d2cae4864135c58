package io.tidemark.server.kafka.sasl;

import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.runtime.Randomness;
import java.util.HexFormat;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** PLAIN and SCRAM over the cluster's users. */
public final class SaslMechanisms {
    static final int MAX_TOKEN_BYTES = 4_096;
    static final int MAX_WAITING = 256;

    private final Supplier<StoredUsers> users;
    private final Randomness randomness;
    private final Executor hashing;

    private record Named(String name, Supplier<SaslSession> sessions) implements SaslMechanism {
        @Override
        public SaslSession start() {
            return sessions.get();
        }
    }

    /** @param hashing checks the passwords of PLAIN, and may reject them */
    public SaslMechanisms(Supplier<StoredUsers> users, Randomness randomness, Executor hashing) {
        this.users = users;
        this.randomness = randomness;
        this.hashing = hashing;
    }

    /** One thread, so that unauthenticated clients can occupy one core at most. It ends when idle, so the pool needs no shutdown. */
    public static Executor hashingPool() {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), task -> {
                    Thread thread = new Thread(task, "tidemark-sasl-plain");
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** @param name PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512 */
    public SaslMechanism named(String name) {
        if (name.equals("PLAIN")) {
            return new Named(name, () -> new PlainSession(users, hashing));
        }
        ScramMechanism scram = ScramMechanism.named(name)
                .orElseThrow(() -> new IllegalArgumentException("unknown SASL mechanism " + name));
        return new Named(
                name,
                () -> new ScramSession(
                        scram, users, HexFormat.of().formatHex(ScramCredential.randomBytes(randomness))));
    }

    /** For the log. An unknown name is left out: it is unchecked text, and may be a password in the wrong field. */
    static String mismatch(String user, boolean exists) {
        return exists
                ? "wrong password for user " + user
                : "the user does not exist, or has no credential for this mechanism";
    }
}
