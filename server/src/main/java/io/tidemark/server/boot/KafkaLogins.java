package io.tidemark.server.boot;

import io.tidemark.client.tls.Credentials;
import io.tidemark.core.config.KafkaListenerConfig;
import io.tidemark.core.config.KafkaListenerConfig.ClientAuth;
import io.tidemark.core.config.SecurityConfig;
import io.tidemark.model.Principal;
import io.tidemark.model.TlsFiles;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.KafkaListenerId;
import io.tidemark.server.kafka.KafkaSecurity;
import io.tidemark.server.security.CertificateJudge;
import io.tidemark.server.security.Refusals;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides for each Kafka listener how a connection becomes a caller. */
final class KafkaLogins {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaLogins.class);

    private final SecurityConfig config;
    private final Security security;
    private final SaslUsers users;

    KafkaLogins(SecurityConfig config, Security security, SaslUsers users) {
        this.config = config;
        this.security = security;
        this.users = users;
    }

    KafkaSecurity of(KafkaListenerConfig listener, KafkaListenerId id, Refusals refusals) throws IOException {
        if (!listener.admitsAnonymous() && !config.mutual()) {
            LOG.warn(
                    "clients of the Kafka listener {} must authenticate, but gRPC clients need not: security.protocol is not mtls",
                    listener.name());
        }
        Optional<Supplier<Credentials>> own = security.credentials(listener);
        // Caller.ANONYMOUS is exempt from ACLs.
        Caller anonymous =
                (config.aclsEnforced() ? client(Caller.ANONYMOUS.principal(), refusals) : Caller.ANONYMOUS).through(id);
        KafkaSecurity certified = KafkaSecurity.anonymous(own, anonymous);
        if (listener.clientAuth() != ClientAuth.NONE) {
            CertificateJudge trusted = judge(listener, own.orElseThrow(), refusals);
            CertificateJudge judge = chain -> trusted.identify(chain).through(id);
            certified = listener.clientAuth() == ClientAuth.REQUIRED
                    ? KafkaSecurity.mutualTls(own.orElseThrow(), judge)
                    : KafkaSecurity.optionalCertificate(own.orElseThrow(), judge, anonymous);
        }
        return listener.protocol().usesSasl()
                ? certified.thenSasl(
                        users.mechanisms(listener, security.verifiers(), security.keytabs()),
                        user -> client(user, refusals).through(id))
                : certified;
    }

    private CertificateJudge judge(KafkaListenerConfig listener, Supplier<Credentials> own, Refusals refusals) {
        CertificateJudge judge =
                CertificateJudge.ofClients(own, listener.certificateNames(), security::policy, refusals);
        boolean isClustersCa =
                listener.tls().map(TlsFiles::ca).equals(config.tls().map(TlsFiles::ca));
        return isClustersCa ? judge : judge.withoutBrokers();
    }

    private Caller client(Principal principal, Refusals refusals) {
        return CertificateJudge.client(principal, security::policy, refusals);
    }
}
