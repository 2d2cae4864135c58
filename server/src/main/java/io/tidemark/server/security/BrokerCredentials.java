package io.tidemark.server.security;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.client.tls.Credentials;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.client.tls.TrialHandshake;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Principal;
import io.tidemark.model.TlsFiles;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The credentials of this broker, or of one of its Kafka listeners. Files that its peers or clients would refuse never replace those in use. Thread-safe. */
public final class BrokerCredentials implements Supplier<Credentials> {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerCredentials.class);

    private final String owner;
    private final Check check;
    private volatile Credentials current;
    private volatile String problem = "";

    /** Throws with the reason if the files must not be used. */
    @FunctionalInterface
    interface Check {
        /** @param inUse null at the start */
        void verify(Credentials found, @Nullable Credentials inUse) throws IOException;
    }

    /**
     * @param advertised the addresses that clients and peers dial; the certificate must cover their hosts
     * @throws IOException if the files are unusable, or not valid for this broker now
     */
    public BrokerCredentials(TlsFiles files, int brokerId, List<Endpoint> advertised) throws IOException {
        this(files, Principal.ofBroker(brokerId).name(), (found, inUse) -> verifyBroker(found, brokerId, advertised));
    }

    private BrokerCredentials(TlsFiles files, String owner, Check check) throws IOException {
        this.owner = owner;
        this.check = check;
        this.current = Credentials.read(files);
        check.verify(current, null);
    }

    /** @throws IOException if the files are unusable, or the certificate is not valid now */
    public static BrokerCredentials ofListener(TlsFiles files, String name, Endpoint advertised) throws IOException {
        return new BrokerCredentials(files, "listener " + name, new ListenerCertificate(name, advertised));
    }

    @Override
    public Credentials get() {
        return current;
    }

    /** Adopts changed files, for connections that open from now on. Waits for the disk; one thread at a time. */
    public void reload() {
        try {
            Credentials found = current.reread();
            if (!found.equals(current)) {
                check.verify(found, current);
                current = found;
                LOG.info(
                        "reloaded the certificates; the certificate of {} is valid until {}",
                        owner,
                        expiry(found.chain()));
            }
            problem = "";
        } catch (IOException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(problem)) {
                LOG.warn("keeping the current certificates: {}", why);
            }
            problem = why;
        }
    }

    /** Shows when the certificates in use expire, under these labels. */
    public void meterExpiry(MeterRegistry registry, String ofCertificate, Optional<String> ofAuthorities) {
        gauge(registry, ofCertificate, Credentials::chain);
        ofAuthorities.ifPresent(label -> gauge(registry, label, Credentials::authorities));
    }

    private void gauge(MeterRegistry registry, String name, Function<Credentials, List<X509Certificate>> part) {
        Gauge.builder(
                        "tidemark.tls.certificate.expiry.timestamp",
                        () -> expiry(part.apply(current)).getEpochSecond())
                .description("Unix time at which the first of the certificates in use expires")
                .baseUnit("seconds")
                .tag("certificate", name)
                .register(registry);
    }

    /** Shows whether the files of any of these are ignored; nothing without TLS. */
    public static void meterFailures(MeterRegistry registry, List<BrokerCredentials> all) {
        if (!all.isEmpty()) {
            Gauge.builder(
                            "tidemark.tls.reload.failing",
                            () -> all.stream().allMatch(each -> each.problem.isEmpty()) ? 0 : 1)
                    .description("1 while the PEM files cannot be used")
                    .register(registry);
        }
    }

    private static Instant expiry(List<X509Certificate> certificates) {
        return Collections.min(certificates.stream()
                .map(each -> each.getNotAfter().toInstant())
                .toList());
    }

    private static void verifyBroker(Credentials found, int brokerId, List<Endpoint> advertised) throws IOException {
        try {
            TlsContext.requireBroker(found.authenticate(found.chain()), Optional.of(Principal.ofBroker(brokerId)));
        } catch (CertificateException e) {
            throw new IOException("tls.cert.file: " + e.getMessage(), e);
        }
        for (Endpoint address : advertised) {
            try {
                TrialHandshake.verify(found, address);
            } catch (CertificateException e) {
                throw new IOException(
                        "tls.cert.file is not valid for the advertised host " + address.host() + ": " + e.getMessage(),
                        e);
            }
        }
    }
}
