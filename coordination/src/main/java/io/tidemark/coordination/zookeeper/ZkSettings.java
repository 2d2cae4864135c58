package io.tidemark.coordination.zookeeper;

import io.tidemark.model.TlsFiles;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.zookeeper.client.ConnectStringParser;

/**
 * How to reach ZooKeeper.
 *
 * @param connect {@code zookeeper.connect}: {@code host:port,host:port/chroot}; the chroot is created if it is missing
 * @param sessionTimeout {@code zookeeper.session.timeout.ms}; the server may give another
 * @param clientProperties settings of ZooKeeper's client, such as {@code zookeeper.client.secure}; may hold secrets
 * @param digest {@code user:password} for digest authentication, or empty; with it every node that is created is its
 *     creator's alone
 */
public record ZkSettings(
        String connect, Duration sessionTimeout, SortedMap<String, String> clientProperties, String digest) {
    private static final int MAX_DIGEST_BYTES = 1_024;
    private static final String DIGEST = "[^:\\s]+:.+";

    /** The chroot is part of every path in a request; with this much, those of a fixed number of paths stay below 1 MiB. */
    private static final int MAX_CHROOT_BYTES = 4_096;

    /**
     * The client's default is 1 MiB, like the server's limit on a request. But a list of children grows by small requests, and a
     * client that refuses the response can never load the cluster.
     */
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    /** Throws {@link IllegalArgumentException} that quotes what is wrong. */
    public ZkSettings {
        clientProperties = Collections.unmodifiableSortedMap(new TreeMap<>(clientProperties));
        if (sessionTimeout.toMillis() <= 0 || sessionTimeout.toMillis() > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("the session timeout must be positive, not " + sessionTimeout);
        }
        // ZooKeeper's parser accepts dns-srv://NAME, but the members and the chroot are taken from the text here.
        if (connect.isBlank() || connect.startsWith("/") || connect.contains("://")) {
            throw new IllegalArgumentException("expected host:port[,host:port][/chroot], not \"" + connect + "\"");
        }
        if (chrootOf(connect).getBytes(StandardCharsets.UTF_8).length > MAX_CHROOT_BYTES) {
            throw new IllegalArgumentException("a chroot has at most " + MAX_CHROOT_BYTES + " bytes");
        }
        try {
            new ConnectStringParser(connect);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "expected host:port[,host:port][/chroot], not \"" + connect + "\": " + e.getMessage(), e);
        }
    }

    /** Without authentication or encryption. */
    public static ZkSettings plain(String connect, Duration sessionTimeout) {
        return new ZkSettings(connect, sessionTimeout, new TreeMap<>(), "");
    }

    /**
     * With the credentials in {@code digestFile}, if there is one: one line, {@code user:password}.
     *
     * @throws IOException if the file cannot be read or holds something else; the message never quotes its content
     */
    public static ZkSettings of(String connect, Duration sessionTimeout, Optional<Path> digestFile) throws IOException {
        String digest = digestFile.isPresent() ? readDigest(digestFile.get()) : "";
        return new ZkSettings(connect, sessionTimeout, new TreeMap<>(), digest);
    }

    private static String readDigest(Path file) throws IOException {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(MAX_DIGEST_BYTES + 1);
        } catch (IOException e) {
            throw new IOException("cannot read the ZooKeeper credentials in " + file + ": " + e, e);
        }
        String digest = new String(content, StandardCharsets.UTF_8).strip();
        // What the first release accepts stays as it is, even with a byte order mark: the nodes belong to those
        // credentials.
        if (content.length <= MAX_DIGEST_BYTES && !digest.matches(DIGEST)) {
            try {
                digest = TextFile.decode(content).text().strip();
            } catch (TextFile.MalformedException e) {
                throw new IOException(file + " must hold one line, user:password: " + e.getMessage(), e);
            }
        }
        if (content.length > MAX_DIGEST_BYTES || !digest.matches(DIGEST)) {
            throw new IOException(
                    file + " must hold one line, user:password, of at most " + MAX_DIGEST_BYTES + " bytes");
        }
        return digest;
    }

    /** What the credentials include that is probably not meant to be part of them. Quotes nothing. */
    public Optional<String> digestWarning() {
        String extra;
        if (digest.matches(".*[\\x00\\x{feff}\\x{fffd}].*")) {
            extra = "a byte order mark, or bytes that are not UTF-8";
        } else if (digest.matches("(.*:)?[\"'\\p{Pi}].*[\"'\\p{Pf}]|.*\\s#.*")) {
            extra = "quotes or a comment";
        } else {
            return Optional.empty();
        }
        return Optional.of(
                "line 1 of zookeeper.digest.file has " + extra + ". That counts as part of the credentials, which"
                        + " must be the same on all brokers: correct it only before the cluster's first start");
    }

    /**
     * The same over TLS. ZooKeeper's client reads the files again for each connection.
     *
     * @throws IllegalArgumentException if the key has a file of its own, which that client cannot use
     */
    public ZkSettings withTls(TlsFiles files) {
        if (files.key().isPresent()) {
            throw new IllegalArgumentException("for ZooKeeper, key and certificate must be in one PEM file");
        }
        SortedMap<String, String> all = new TreeMap<>(clientProperties);
        all.put("zookeeper.client.secure", "true");
        all.put("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        all.put("zookeeper.ssl.trustStore.location", files.ca().toString());
        all.put("zookeeper.ssl.trustStore.type", "PEM");
        all.put(
                "zookeeper.ssl.keyStore.location",
                files.certificate().map(Path::toString).orElse(""));
        all.put("zookeeper.ssl.keyStore.type", "PEM");
        return new ZkSettings(connect, sessionTimeout, all, digest);
    }

    /** The hosts and ports alone. */
    public String servers() {
        int slash = connect.indexOf('/');
        return slash < 0 ? connect : connect.substring(0, slash);
    }

    /** The path that all nodes are below, or empty. */
    public String chroot() {
        return chrootOf(connect);
    }

    /** What the chroot adds to each path in a request. */
    public int chrootBytes() {
        return chroot().getBytes(StandardCharsets.UTF_8).length;
    }

    /** All settings of ZooKeeper's client: {@link #clientProperties} over Tidemark's defaults. */
    public SortedMap<String, String> effectiveClientProperties() {
        SortedMap<String, String> all = new TreeMap<>(clientProperties);
        all.putIfAbsent("jute.maxbuffer", Integer.toString(MAX_RESPONSE_BYTES));
        return all;
    }

    private static String chrootOf(String connect) {
        int slash = connect.indexOf('/');
        String path = slash < 0 ? "" : connect.substring(slash);
        return path.equals("/") ? "" : path;
    }

    /** Without secrets. */
    @Override
    public String toString() {
        return "ZkSettings{" + connect + ", session timeout " + sessionTimeout.toMillis() + " ms}";
    }
}
