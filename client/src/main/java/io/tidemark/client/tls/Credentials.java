package io.tidemark.client.tls;

import io.tidemark.model.CertificateNames;
import io.tidemark.model.Principal;
import io.tidemark.model.TlsFiles;
import io.tidemark.text.internal.Escapes;
import io.tidemark.text.internal.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of {@link TlsFiles}: the trusted CAs, the certificate chain and the private key. Immutable; the key does
 * not leave the package.
 */
public final class Credentials {
    /** What the JDK calls the key exchange of TLS 1.3. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    private static final int LONGEST_NAME = 100;

    private final TlsFiles files;
    private final List<X509Certificate> authorities;
    private final List<X509Certificate> chain;
    private final @Nullable PrivateKey key;
    private final X509ExtendedTrustManager trust;

    private Credentials(TlsFiles files) throws IOException {
        this.files = files;
        this.authorities = Pem.read(files.ca()).certificates();
        this.chain = chainIn(files);
        this.key = chain.isEmpty()
                ? null
                : Pem.read(files.key().or(files::certificate).orElseThrow()).key(chain.getFirst(), Optional.empty());
        this.trust = trustIn(authorities);
    }

    /** @throws IOException if a file cannot be used; the message says why and holds no secret */
    public static Credentials read(TlsFiles files) throws IOException {
        return new Credentials(files);
    }

    /** Reads the files again. Returns this object if the certificates are unchanged. Throws as {@link #read} does. */
    public Credentials reread() throws IOException {
        return authorities.equals(Pem.read(files.ca()).certificates()) && chain.equals(chainIn(files))
                ? this
                : read(files);
    }

    /** The authorities that are trusted. */
    public List<X509Certificate> authorities() {
        return authorities;
    }

    /** Its own certificate, then intermediate ones; empty if it has none. */
    public List<X509Certificate> chain() {
        return chain;
    }

    /** @throws CertificateException if one of its own certificates has expired or is not valid yet */
    public void checkDates() throws CertificateException {
        checkDates(chain);
    }

    private static void checkDates(List<X509Certificate> certificates) throws CertificateException {
        for (X509Certificate each : certificates) {
            try {
                each.checkValidity();
            } catch (CertificateExpiredException e) {
                throw refusal(each, "expired at " + each.getNotAfter().toInstant());
            } catch (CertificateNotYetValidException e) {
                throw refusal(each, "is not valid before " + each.getNotBefore().toInstant());
            }
        }
    }

    @Nullable
    PrivateKey key() {
        return key;
    }

    /**
     * Authenticates a client's certificate chain. A broker's certificate must also be valid for server use, so that a
     * client certificate cannot pass as a broker's.
     *
     * @throws CertificateException with a reason that can be shown to the client
     */
    public Principal authenticate(List<X509Certificate> shown) throws CertificateException {
        return authenticate(shown, CertificateNames.COMMON_NAME);
    }

    /** As {@link #authenticate(List)}, with the principal that {@code names} finds. */
    public Principal authenticate(List<X509Certificate> shown, CertificateNames names) throws CertificateException {
        if (shown.isEmpty()) {
            throw new CertificateException("a client certificate is required, and none was presented");
        }
        X509Certificate[] all = shown.toArray(X509Certificate[]::new);
        try {
            trust.checkClientTrusted(all, ANY_EXCHANGE);
            Principal principal = principal(all[0], names);
            if (principal.isBroker()) {
                trust.checkServerTrusted(all, ANY_EXCHANGE);
            }
            return principal;
        } catch (CertificateException e) {
            throw explained(all, e);
        }
    }

    /** Authenticates a server's certificate chain, which must name the host that {@code engine} connects to. */
    Principal authenticateServer(X509Certificate[] shown, String exchange, SSLEngine engine)
            throws CertificateException {
        try {
            trust.checkServerTrusted(shown, exchange, engine);
            return principal(shown[0], CertificateNames.COMMON_NAME);
        } catch (CertificateException e) {
            throw explained(shown, e);
        }
    }

    private static Principal principal(X509Certificate certificate, CertificateNames names)
            throws CertificateException {
        try {
            return names.principalOf(certificate.getSubjectX500Principal());
        } catch (IllegalArgumentException e) {
            throw new CertificateException(e.getMessage());
        }
    }

    private static CertificateException explained(X509Certificate[] shown, CertificateException failure) {
        try {
            checkDates(List.of(shown));
        } catch (CertificateException outOfDate) {
            return outOfDate;
        }
        // The JDK sets a cause if path validation fails, and none if the key usage or host name is wrong.
        return refusal(
                shown[0],
                failure.getCause() == null
                        ? "cannot be used here: " + printable(failure.getMessage())
                        : "is not signed by a trusted CA; its issuer is "
                                + printable(shown[0].getIssuerX500Principal()));
    }

    private static CertificateException refusal(X509Certificate certificate, String why) {
        String subject = printable(certificate.getSubjectX500Principal());
        return new CertificateException("the certificate " + (subject.isEmpty() ? "" : "of " + subject + " ") + why);
    }

    /** Sanitizes untrusted text that goes into logs and onto terminals. */
    private static String printable(@Nullable Object name) {
        String text = String.valueOf(name);
        return Escapes.masked(text, LONGEST_NAME);
    }

    private static List<X509Certificate> chainIn(TlsFiles files) throws IOException {
        return files.certificate().isPresent()
                ? linked(Pem.read(files.certificate().get()).certificates())
                : List.of();
    }

    /**
     * The first certificate, then the issuer of each. Java's key stores refuse any other list, but bundles often repeat a certificate,
     * have the root before an intermediate one, or include another CA.
     */
    private static List<X509Certificate> linked(List<X509Certificate> bundle) {
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = bundle.stream().findFirst();
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            next = bundle.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                    .filter(each -> !chain.contains(each))
                    .findFirst();
        }
        return List.copyOf(chain);
    }

    private static X509ExtendedTrustManager trustIn(List<X509Certificate> authorities) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the certificate authorities: " + e.getMessage(), e);
        }
    }
}
