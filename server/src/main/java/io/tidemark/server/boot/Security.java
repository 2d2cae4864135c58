package io.tidemark.server.boot;

import io.tidemark.client.tls.Credentials;
import io.tidemark.coordination.broker.AclStore;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.KafkaListenerConfig;
import io.tidemark.core.config.OAuthConfig;
import io.tidemark.core.config.SaslConfig;
import io.tidemark.core.config.SecurityConfig;
import io.tidemark.core.metrics.UnreadableItems;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.audit.Auditor;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.grpc.BearerTokens;
import io.tidemark.server.grpc.ListenerGuard;
import io.tidemark.server.oauth.TokenVerifier;
import io.tidemark.server.oauth.TokenVerifiers;
import io.tidemark.server.security.BrokerCredentials;
import io.tidemark.server.security.CertificateJudge;
import io.tidemark.server.security.Refusals;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This broker's credentials and the cluster's ACLs, both kept current until the runtime and the session close. */
final class Security {
    private static final Logger LOG = LoggerFactory.getLogger(Security.class);
    private static final Duration ACL_TIMEOUT = Duration.ofSeconds(60);

    private final SecurityConfig config;
    private final BrokerRuntime runtime;
    private final AuditSink audit;
    private final Certificates certificates;
    private final Keytabs keytabs;
    private final TokenVerifiers verifiers;
    private final Optional<TokenVerifier> clientVerifier;
    private final CountDownLatch aclsRead = new CountDownLatch(1);
    private volatile AclPolicy policy;
    private volatile IntSupplier unreadableAcls = () -> 0;

    Security(BrokerConfig broker, BrokerRuntime runtime, AuditSink audit) throws StartFailure {
        this.audit = audit;
        this.config = broker.security();
        this.runtime = runtime;
        this.policy = new AclPolicy(config.aclsEnforced(), config.superUsers(), List.of());
        this.certificates = readFiles(broker);
        this.keytabs = Keytabs.read(broker, LOG::warn);
        this.verifiers = new TokenVerifiers(runtime.scheduler(), runtime.clock(), runtime.registry());
        this.clientVerifier = openVerifier(broker.sasl().oauth());
        keytabs.watch(runtime);
        certificates.meter(runtime.registry());
        List<BrokerCredentials> all = certificates.all();
        if (!all.isEmpty()) {
            runtime.loops()
                    .open("tls-reload")
                    .scheduleEvery(config.reloadInterval(), () -> all.forEach(BrokerCredentials::reload));
        }
    }

    private Optional<TokenVerifier> openVerifier(Optional<OAuthConfig> oauth) throws StartFailure {
        if (oauth.isEmpty()) {
            return Optional.empty();
        }
        if (!config.mutual()) {
            LOG.warn("gRPC clients need no token: security.protocol is not mtls");
        }
        try {
            return Optional.of(verifiers.open(oauth.get()));
        } catch (IOException e) {
            throw new StartFailure(ExitStatus.CONFIGURATION, "cannot use TLS: " + e.getMessage());
        }
    }

    /** Those for ZooKeeper too, whose client would only try in vain. */
    static Certificates readFiles(BrokerConfig broker) throws StartFailure {
        SecurityConfig config = broker.security();
        try {
            List<SaslConfig> sasl = new ArrayList<>(List.of(broker.sasl()));
            broker.kafka()
                    .listeners()
                    .forEach(listener -> sasl.addAll(listener.sasl().values()));
            for (OAuthConfig oauth : sasl.stream()
                    .flatMap(each -> each.oauth().stream())
                    .distinct()
                    .toList()) {
                TokenVerifiers.checkFiles(oauth);
            }
            if (config.zooKeeperTls().isPresent()) {
                Credentials.read(config.zooKeeperTls().get()).checkDates();
            }
            return Certificates.read(broker);
        } catch (IOException | CertificateException e) {
            throw new StartFailure(ExitStatus.CONFIGURATION, "cannot use TLS: " + e.getMessage());
        }
    }

    /** Watches the ACLs. Waits until they are read: a refusal is final for a client, so none may come from missing ACLs. */
    AclStore watchAcls(BrokerContext.ZooKeeper zooKeeper) throws StartFailure, InterruptedException {
        AclStore store = new AclStore(zooKeeper.session(), runtime.loops().open("acl-store"), this::adopt);
        unreadableAcls = store::unreadable;
        UnreadableItems.register(runtime.registry(), "acl", store::unreadable);
        store.start();
        if (config.aclsEnforced() && !aclsRead.await(ACL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new StartFailure(
                    ExitStatus.FAILED, "cannot read the ACLs in ZooKeeper within " + ACL_TIMEOUT.toSeconds() + " s");
        }
        return store;
    }

    private void adopt(List<Acl> acls) {
        // An entry that cannot be read may be the one that closes a resource.
        boolean allowsEveryone = config.allowsEveryoneIfNoAclFound() && unreadableAcls.getAsInt() == 0;
        policy = new AclPolicy(config.aclsEnforced(), config.superUsers(), acls, allowsEveryone);
        aclsRead.countDown();
    }

    AclPolicy policy() {
        return policy;
    }

    /** Empty for plaintext, as are the guards. */
    Optional<Supplier<Credentials>> credentials() {
        return certificates.broker().map(own -> own);
    }

    /** Empty for a listener without TLS. */
    Optional<Supplier<Credentials>> credentials(KafkaListenerConfig listener) {
        return certificates.of(listener).map(own -> own);
    }

    Optional<ListenerGuard> clientGuard() {
        return certificates
                .broker()
                .map(own -> config.mutual()
                        ? ListenerGuard.ofClients(
                                own,
                                config.certificateNames(),
                                this::policy,
                                refusals("clients"),
                                clientVerifier.isPresent())
                        : ListenerGuard.ofAnonymousClients(own, refusals("clients")));
    }

    /** Empty if the gRPC listener for clients has no issuer of tokens. */
    Optional<BearerTokens> clientTokens() {
        return clientVerifier.map(verifier -> {
            Refusals refusals = refusals("clients");
            return new BearerTokens(
                    verifier,
                    bearer -> CertificateJudge.client(bearer, this::policy, refusals),
                    refusals,
                    runtime.scheduler());
        });
    }

    Keytabs keytabs() {
        return keytabs;
    }

    TokenVerifiers verifiers() {
        return verifiers;
    }

    Optional<ListenerGuard> peerGuard() {
        return certificates.broker().map(own -> ListenerGuard.ofPeers(own, refusals("peers")));
    }

    AuditSink audit() {
        return audit;
    }

    Refusals refusals(String listener) {
        return new Refusals(listener, runtime.registry(), runtime.clock(), Auditor.of(audit, listener));
    }
}
