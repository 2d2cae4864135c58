package io.tidemark.mirror.net;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.tidemark.text.internal.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;

/**
 * The certificates and the key of a source's file, under the keys of Kafka's Java client or of librdkafka. A store's content shows whether
 * it is PEM, PKCS#12 or JKS, so its stated type is not needed.
 */
record TlsStores(SourceFile file) {
    private static final String TRUSTSTORE = "ssl.truststore.location";
    private static final String KEYSTORE = "ssl.keystore.location";
    private static final String KEYSTORE_PASSWORD = "ssl.keystore.password";
    private static final String KEY_PASSWORD = "ssl.key.password";
    private static final String HOST_CHECK = "ssl.endpoint.identification.algorithm";

    SslContext context() {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .protocols("TLSv1.3", "TLSv1.2")
                .endpointIdentificationAlgorithm(checksHost() ? "HTTPS" : null);
        // Without one, the JVM's authorities are trusted; "probe" is librdkafka's word for the system's.
        file.firstOf("ssl.truststore.certificates", TRUSTSTORE, "ssl.ca.pem", "ssl.ca.location")
                .filter(key -> !file.value(key).equals(Optional.of("probe")))
                .ifPresent(key -> builder.trustManager(authorities(key)));
        addOwnKey(builder);
        try {
            return builder.build();
        } catch (IOException | IllegalArgumentException e) {
            throw file.invalid("security.protocol", "needs TLS, which cannot be set up: " + Failures.reason(e));
        }
    }

    private boolean checksHost() {
        String algorithm = file.value(HOST_CHECK).orElse(file.has(HOST_CHECK) ? "none" : "https");
        if (!algorithm.matches("(?i)https|none")) {
            throw file.invalid(HOST_CHECK, "must be https, or empty to accept any host name");
        }
        return algorithm.equalsIgnoreCase("https");
    }

    private List<X509Certificate> authorities(String key) {
        try {
            Pem pem = pem(key);
            if (!pem.isBinary()) {
                return pem.certificates();
            }
            KeyStore store = store(key, "ssl.truststore.password");
            List<X509Certificate> found = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                Certificate certificate = store.getCertificate(alias);
                if (certificate instanceof X509Certificate authority) {
                    found.add(authority);
                }
            }
            if (found.isEmpty()) {
                throw file.invalid(
                        key, "names a store without certificates; a PKCS#12 file needs ssl.truststore.password");
            }
            return found;
        } catch (IOException | GeneralSecurityException e) {
            throw file.invalid(key, "cannot be used: " + e.getMessage());
        }
    }

    private void addOwnKey(SslContextBuilder builder) {
        Optional<String> chainKey = file.firstOf(
                "ssl.keystore.certificate.chain", KEYSTORE, "ssl.certificate.pem", "ssl.certificate.location");
        Optional<String> privateKey = file.firstOf("ssl.keystore.key", "ssl.key.pem", "ssl.key.location");
        if (chainKey.isEmpty()) {
            if (privateKey.isPresent()) {
                throw file.invalid(
                        privateKey.get(),
                        "needs its certificate, in ssl.keystore.certificate.chain or ssl.certificate.location");
            }
            return;
        }
        String key = chainKey.get();
        try {
            Pem pem = pem(key);
            if (pem.isBinary()) {
                builder.keyManager(keyManagers(key));
                return;
            }
            List<X509Certificate> chain = pem.certificates();
            key = privateKey.orElse(key);
            builder.keyManager(pem(key).key(chain.getFirst(), file.value(KEY_PASSWORD)), chain);
        } catch (IOException | GeneralSecurityException e) {
            throw file.invalid(key, "cannot be used: " + e.getMessage());
        }
    }

    private KeyManagerFactory keyManagers(String key) throws IOException, GeneralSecurityException {
        KeyStore store = store(key, KEYSTORE_PASSWORD);
        boolean hasKey = false;
        for (String alias : Collections.list(store.aliases())) {
            hasKey |= store.isKeyEntry(alias);
        }
        if (!hasKey) {
            throw file.invalid(key, "names a store without a private key");
        }
        String passwordKey = file.firstOf(KEY_PASSWORD).orElse(KEYSTORE_PASSWORD);
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        try {
            factory.init(store, file.value(passwordKey).orElse("").toCharArray());
        } catch (UnrecoverableKeyException e) {
            throw file.invalid(passwordKey, "is not the password of the private key");
        }
        return factory;
    }

    private KeyStore store(String key, String passwordKey) throws IOException, GeneralSecurityException {
        Path path = file.file(key);
        try {
            return KeyStore.getInstance(
                    path.toFile(),
                    file.value(passwordKey).map(String::toCharArray).orElse(null));
        } catch (KeyStoreException e) {
            throw file.invalid(key, "names a file that is neither PEM, PKCS#12 nor JKS");
        } catch (IOException e) {
            if (e.getCause() instanceof UnrecoverableKeyException) {
                throw file.invalid(passwordKey, "is not the password of " + path);
            }
            throw new IOException(path + " is damaged", e);
        }
    }

    private Pem pem(String key) throws IOException {
        return key.endsWith(".location")
                ? Pem.read(file.file(key))
                : Pem.of("its value", file.value(key).orElse(""));
    }
}
