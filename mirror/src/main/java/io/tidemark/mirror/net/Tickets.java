package io.tidemark.mirror.net;

import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.runtime.Clock;
import io.tidemark.text.internal.Escapes;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Kerberos tickets of one principal, which its connections share. The JDK's calls to a KDC block, so they have a thread of their own,
 * and a silent KDC delays no other principal's link. Thread-safe.
 */
final class Tickets {
    private static final Logger LOG = LoggerFactory.getLogger(Tickets.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_WAITING = 4_096;

    private final Owner owner;
    private final Clock clock;
    private final Workers thread;
    private volatile long renewAtMs;

    // Confined to the thread. Tickets expire by the wall clock.
    private Subject subject = new Subject();
    private long expiresAtMs;

    /** Who logs in. */
    record Owner(Path keytab, String principal) {}

    Tickets(Owner owner, Clock clock) {
        this.owner = owner;
        this.clock = clock;
        // The thread ends when idle, so it needs no shutdown.
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_WAITING), new NamedDaemons("mirror-kerberos"));
        pool.allowCoreThreadTimeOut(true);
        thread = new Workers(pool);
    }

    /** Runs the action as the principal. One that times out before its turn is dropped. */
    <T> CompletableFuture<T> use(Callable<T> action) {
        return thread.run(() -> Subject.callAs(current(), action))
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(
                        thrown instanceof TimeoutException
                                ? new SourceException(
                                        Kind.UNREACHABLE,
                                        "no response from the KDC within " + TIMEOUT.toSeconds() + " s")
                                : thrown));
    }

    void renewAtNextUse() {
        renewAtMs = 0;
    }

    /** A renewal fills a new subject. A logout would take the tickets from logins under way, and for good if it then failed (KAFKA-12730). */
    private Subject current() {
        if (clock.wallMs() < renewAtMs) {
            return subject;
        }
        try {
            subject = logIn();
            expiresAtMs = subject.getPrivateCredentials(KerberosTicket.class).stream()
                    .mapToLong(ticket -> ticket.getEndTime().toInstant().toEpochMilli())
                    .min()
                    .orElse(0);
        } catch (LoginException e) {
            SourceException failure =
                    failure("the login at the KDC has failed; check the keytab, the principal and krb5.conf", e);
            if (clock.wallMs() >= expiresAtMs) {
                throw failure;
            }
            LOG.warn(
                    "cannot renew the tickets of {}, which are still valid: {}",
                    owner.keytab(),
                    Escapes.printable(failure.getMessage()));
        }
        renewAtMs = expiresAtMs - Math.max(0, expiresAtMs - clock.wallMs()) / 4;
        return subject;
    }

    private Subject logIn() throws LoginException {
        AppConfigurationEntry entry = new AppConfigurationEntry(
                "com.sun.security.auth.module.Krb5LoginModule",
                AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
                Map.of(
                        "useKeyTab", "true",
                        "keyTab", owner.keytab().toString(),
                        "principal", owner.principal(),
                        "doNotPrompt", "true",
                        // So that a new source's realm needs no restart.
                        "refreshKrb5Config", "true"));
        Configuration configuration = new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {entry};
            }
        };
        Subject fresh = new Subject();
        new LoginContext("link", fresh, null, configuration).login();
        return fresh;
    }

    /** @param refusal what to say unless the network is the cause */
    static SourceException failure(String refusal, Exception thrown) {
        if (Failures.has(thrown, SocketException.class)
                || Failures.has(thrown, SocketTimeoutException.class)
                || Failures.has(thrown, UnknownHostException.class)) {
            return new SourceException(Kind.UNREACHABLE, "cannot reach the KDC: " + Failures.reason(thrown));
        }
        // The innermost cause of a KDC's refusal only says that the response was no ticket.
        String reason = String.valueOf(
                Objects.requireNonNullElse(thrown.getCause(), thrown).getMessage());
        return reason.startsWith("Unable to obtain password")
                ? new SourceException(Kind.MISCONFIGURED, "the keytab has no usable key for the principal")
                : new SourceException(Kind.DENIED, refusal + " (" + reason + ")");
    }
}
