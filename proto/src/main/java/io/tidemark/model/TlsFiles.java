package io.tidemark.model;

import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files of one end of a TLS connection.
 *
 * @param ca certificates of the authorities that are trusted
 * @param certificate its own, followed by intermediate ones; empty for a client that has none
 * @param key the unencrypted PKCS#8 private key; empty if it is in the certificate's file
 */
public record TlsFiles(Path ca, Optional<Path> certificate, Optional<Path> key) {
    /** Throws {@link IllegalArgumentException}, which quotes nothing. */
    public TlsFiles {
        if (key.isPresent() && certificate.isEmpty()) {
            throw new IllegalArgumentException("a private key needs its certificate");
        }
        // Names of files appear in errors, and a key that was pasted in place of one must not.
        if (Stream.of(ca, certificate, key).anyMatch(name -> name.toString().contains("-----"))) {
            throw new IllegalArgumentException("expected the name of a PEM file, not its content");
        }
    }

    /** With key and certificate in one file, as {@code certs.sh} writes them. */
    public static TlsFiles of(Path ca, Path keyAndCertificate) {
        return new TlsFiles(ca, Optional.of(keyAndCertificate), Optional.empty());
    }
}
