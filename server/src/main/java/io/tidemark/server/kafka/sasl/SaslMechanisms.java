package io.tidemark.server.kafka.sasl;

import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.core.config.SaslConfig;
import io.tidemark.core.config.internal.KerberosConfig;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.runtime.Randomness;
import io.tidemark.server.oauth.TokenVerifier;
import io.tidemark.server.security.LoginQueue;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.Supplier;

/** PLAIN and SCRAM over the cluster's users, OAUTHBEARER and GSSAPI. */
public final class SaslMechanisms {
    static final int MAX_TOKEN_BYTES = 4_096;

    private final Supplier<StoredUsers> users;
    private final Randomness randomness;
    private final Passwords passwords;
    private final LoginQueue queue;

    private record Named(String name, Function<String, SaslSession> sessions, Duration maxSession)
            implements SaslMechanism {
        Named(String name, Function<String, SaslSession> sessions) {
            this(name, sessions, Duration.ZERO);
        }

        @Override
        public SaslSession start(String clientHost) {
            return sessions.apply(clientHost);
        }
    }

    SaslMechanisms(Supplier<StoredUsers> users, Randomness randomness, Passwords.Hashing hashing, LoginQueue queue) {
        this.users = users;
        this.randomness = randomness;
        this.passwords = new Passwords(users, hashing, ScramCredential.randomBytes(randomness));
        this.queue = queue;
    }

    /** With threads that check the passwords of PLAIN. */
    public static SaslMechanisms start(Supplier<StoredUsers> users, Randomness randomness, int cores) {
        return new SaslMechanisms(
                users, randomness, Passwords::hashesTo, LoginQueue.start("tidemark-sasl-plain", cores));
    }

    /** OAUTHBEARER. */
    public static SaslMechanism ofTokens(TokenVerifier verifier) {
        return new Named(SaslConfig.OAUTHBEARER, clientHost -> new BearerSession(clientHost, verifier));
    }

    /** GSSAPI. */
    public static SaslMechanism ofTickets(KerberosConfig config, ServiceKeytab keytab, LoginQueue queue) {
        var acceptor = new KerberosSession.Acceptor(config, keytab, keytab.defaultRealm(), queue);
        return new Named(KerberosConfig.GSSAPI, clientHost -> new KerberosSession(clientHost, acceptor));
    }

    /** The same mechanism with another {@link SaslMechanism#maxSession}. */
    public static SaslMechanism limited(SaslMechanism mechanism, Duration maxSession) {
        return new Named(mechanism.name(), mechanism::start, maxSession);
    }

    /** @param name PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512 */
    public SaslMechanism named(String name) {
        if (name.equals("PLAIN")) {
            return new Named(name, clientHost -> new PlainSession(clientHost, passwords, queue));
        }
        ScramMechanism scram = ScramMechanism.named(name)
                .orElseThrow(() -> new IllegalArgumentException("unknown SASL mechanism " + name));
        return new Named(
                name,
                clientHost -> new ScramSession(
                        scram, users, HexFormat.of().formatHex(ScramCredential.randomBytes(randomness))));
    }

    /** Undoes the escapes that RFC 5802 prescribes for a name. */
    static String unescape(String saslName) {
        return saslName.replace("=2C", ",").replace("=3D", "=");
    }

    /** For the log. An unknown name is left out: it is unchecked text, and may be a password in the wrong field. */
    static String mismatch(String user, boolean exists) {
        return exists
                ? "wrong password for user " + user
                : "the user does not exist, or has no credential for this mechanism";
    }
}
