package io.tidemark.server.grpc;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.tidemark.client.tls.Credentials;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.CertificateNames;
import io.tidemark.server.api.Caller;
import io.tidemark.server.security.CertificateJudge;
import io.tidemark.server.security.Refusals;
import java.security.cert.CertificateException;
import java.util.function.Supplier;

/** TLS, authentication and access rules of one listener. A plaintext listener has no guard, and pays for none. */
public final class ListenerGuard {
    private final TlsContext tls;
    private final Authentication authentication;
    private final AccessRules rules;

    private ListenerGuard(TlsContext tls, Authentication authentication, AccessRules rules) {
        this.tls = tls;
        this.authentication = authentication;
        this.rules = rules;
    }

    /** For clients without certificates: encryption, and nothing else. */
    public static ListenerGuard ofAnonymousClients(Supplier<Credentials> own, Refusals refusals) {
        return new ListenerGuard(
                TlsContext.ofListener(own, ClientAuth.NONE, shown -> {}),
                new Authentication(shown -> Caller.ANONYMOUS, refusals),
                AccessRules.ofClients());
    }

    /**
     * Certificates are judged right after the handshake: a status can say what is wrong, and a TLS alert cannot.
     *
     * @param tokenSuffices whether the listener has {@link BearerTokens}
     */
    public static ListenerGuard ofClients(
            Supplier<Credentials> own,
            CertificateNames names,
            Supplier<AclPolicy> policy,
            Refusals refusals,
            boolean tokenSuffices) {
        CertificateJudge judge = CertificateJudge.ofClients(own, names, policy, refusals);
        return new ListenerGuard(
                TlsContext.ofListener(own, ClientAuth.OPTIONAL, shown -> {}),
                new Authentication(judge, refusals, tokenSuffices),
                AccessRules.ofClients());
    }

    /** Only brokers complete the handshake. */
    public static ListenerGuard ofPeers(Supplier<Credentials> own, Refusals refusals) {
        CertificateJudge judge = CertificateJudge.ofPeers(own, refusals);
        TlsContext tls = TlsContext.ofListener(own, ClientAuth.REQUIRE, shown -> {
            try {
                judge.identify(shown);
            } catch (CertificateException e) {
                refusals.unauthenticated(String.valueOf(e.getMessage()));
                throw e;
            }
        });
        return new ListenerGuard(tls, new Authentication(judge, refusals), AccessRules.ofPeers());
    }

    void secure(NettyServerBuilder server) {
        server.sslContext(tls).addTransportFilter(authentication).intercept(authentication);
    }

    ServerServiceDefinition restrict(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, rules);
    }
}
