package io.tidemark.server.security;

import io.tidemark.client.tls.Credentials;
import io.tidemark.client.tls.TrialHandshake;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the certificate of one Kafka listener, which may have any subject and any issuer. */
record ListenerCertificate(String listener, Endpoint advertised) implements BrokerCredentials.Check {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerCertificate.class);

    /**
     * Kafka serves a certificate that lacks the advertised host, to clients that verify no host or reach it through a proxy. So that
     * is only a warning, unless the certificate in use has the host: then clients may rely on it.
     */
    @Override
    public void verify(Credentials found, @Nullable Credentials inUse) throws IOException {
        try {
            found.checkDates();
        } catch (CertificateException e) {
            throw new IOException("listener " + listener + ": " + e.getMessage(), e);
        }
        Optional<String> objection = objection(found);
        if (objection.isPresent() && inUse != null && objection(inUse).isEmpty()) {
            throw new IOException(objection.get());
        }
        objection.ifPresent(LOG::warn);
    }

    private Optional<String> objection(Credentials credentials) {
        try {
            TrialHandshake.verifyServer(credentials, advertised);
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of("clients would refuse the certificate of listener " + listener
                    + " for the advertised host " + advertised.host() + ": " + e.getMessage());
        }
    }
}
