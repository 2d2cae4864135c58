package io.tidemark.server.kafka;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.client.tls.Credentials;
import io.tidemark.model.TlsFiles;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** The client's side of TLS, from the JDK as in Kafka's Java client. */
final class JdkTls {
    private JdkTls() {}

    static SSLSocket over(Socket socket, TestAuthority authority, Optional<Path> identity) throws Exception {
        Credentials credentials = Credentials.read(new TlsFiles(authority.ca(), identity, Optional.empty()));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("ca", credentials.authorities().get(0));
        if (identity.isPresent()) {
            Certificate[] chain = credentials.chain().toArray(Certificate[]::new);
            byte[] key = Base64.getMimeDecoder()
                    .decode(Files.readString(identity.get()).split("-----[A-Z]+ PRIVATE KEY-----", -1)[1]);
            KeyFactory factory = KeyFactory.getInstance(chain[0].getPublicKey().getAlgorithm());
            store.setKeyEntry("own", factory.generatePrivate(new PKCS8EncodedKeySpec(key)), new char[0], chain);
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return (SSLSocket) tls.getSocketFactory().createSocket(socket, "127.0.0.1", socket.getPort(), true);
    }
}
