package io.tidemark.core.config;

import io.tidemark.model.CertificateNames;
import io.tidemark.model.Principal;
import io.tidemark.model.TlsFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a broker protects itself.
 *
 * @param tls of both listeners and of connections to peers; empty for plaintext
 * @param mutual whether clients need a certificate; under TLS peers always do
 * @param reloadInterval between two checks of the files
 * @param zooKeeperTls empty for plaintext
 * @param aclsEnforced whether clients may do only what ACLs allow
 * @param superUsers who need no ACL
 * @param allowsEveryoneIfNoAclFound whether a resource that no ACL is about is open to all
 * @param certificateNames how a client's certificate gives its principal
 */
public record SecurityConfig(
        Optional<TlsFiles> tls,
        boolean mutual,
        Duration reloadInterval,
        Optional<TlsFiles> zooKeeperTls,
        boolean aclsEnforced,
        List<Principal> superUsers,
        boolean allowsEveryoneIfNoAclFound,
        CertificateNames certificateNames) {
    /** With common names as principals, and nothing allowed without an ACL. */
    public SecurityConfig(
            Optional<TlsFiles> tls,
            boolean mutual,
            Duration reloadInterval,
            Optional<TlsFiles> zooKeeperTls,
            boolean aclsEnforced,
            List<Principal> superUsers) {
        this(tls, mutual, reloadInterval, zooKeeperTls, aclsEnforced, superUsers, false, CertificateNames.COMMON_NAME);
    }

    /** The values of {@code security.protocol}. */
    enum Protocol {
        AUTO,
        PLAINTEXT,
        TLS,
        MTLS
    }
}
