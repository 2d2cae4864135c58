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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This broker's credentials. Files that its peers or clients would refuse never replace those in use. Thread-safe. */
public final class BrokerCredentials implements Supplier<Credentials> {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerCredentials.class);

    private final Principal self;
    private final List<Endpoint> advertised;
    private volatile Credentials current;
    private volatile String problem = "";

    /**
     * @param advertised the addresses that clients and peers dial; the certificate must cover their hosts
     * @throws IOException if the files are unusable, or not valid for this broker now
     */
    public BrokerCredentials(TlsFiles files, int brokerId, List<Endpoint> advertised) throws IOException {
        this.advertised = List.copyOf(advertised);
        this.self = Principal.ofBroker(brokerId);
        this.current = verified(Credentials.read(files));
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
                current = verified(found);
                LOG.info(
                        "reloaded the certificates; the certificate of {} is valid until {}",
                        self,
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

    /** Shows when the certificates in use expire, and whether the files are ignored. */
    public void meter(MeterRegistry registry) {
        meterExpiry(registry, "broker", Credentials::chain);
        meterExpiry(registry, "ca", Credentials::authorities);
        Gauge.builder("tidemark.tls.reload.failing", () -> problem.isEmpty() ? 0 : 1)
                .description("1 while the PEM files cannot be used")
                .register(registry);
    }

    private void meterExpiry(MeterRegistry registry, String name, Function<Credentials, List<X509Certificate>> part) {
        Gauge.builder(
                        "tidemark.tls.certificate.expiry.timestamp",
                        () -> expiry(part.apply(current)).getEpochSecond())
                .description("Unix time at which the first of the certificates in use expires")
                .baseUnit("seconds")
                .tag("certificate", name)
                .register(registry);
    }

    private static Instant expiry(List<X509Certificate> certificates) {
        return Collections.min(certificates.stream()
                .map(each -> each.getNotAfter().toInstant())
                .toList());
    }

    private Credentials verified(Credentials found) throws IOException {
        try {
            TlsContext.requireBroker(found.authenticate(found.chain()), Optional.of(self));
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
        return found;
    }
}
