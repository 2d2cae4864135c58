package io.tidemark.server.kafka.sasl;

import io.tidemark.model.Finding;
import io.tidemark.server.health.HealthCheck;
import io.tidemark.text.internal.Escapes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of one service in a keytab. The JDK gets these and never the file: for a name that it does not find there, it tries another
 * entry, which may be another service's. While the file is unusable, the last good keys stay. Thread-safe.
 */
public final class ServiceKeytab implements HealthCheck {
    static final int MAX_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ServiceKeytab.class);

    /** Of RFC 3962 and RFC 8009. */
    private static final Set<Integer> AES_TYPES = Set.of(17, 18, 19, 20);

    private final Path file;
    private final String service;

    // Written under this object's lock.
    private byte[] content;
    private volatile List<KerberosKey> keys;
    private volatile List<Finding> findings = List.of();

    /** @throws IOException if the file is unusable; the message is for an operator */
    public ServiceKeytab(Path file, String service) throws IOException {
        this.file = file;
        this.service = service;
        content = read(file);
        keys = select(content, service);
    }

    private static byte[] read(Path file) throws IOException {
        // Opening a pipe could block for ever.
        if (!Files.isRegularFile(file)) {
            throw new IOException("there is no such file, or this process may not read its directory");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("it is larger than " + MAX_BYTES + " bytes");
            }
            return bytes;
        } catch (AccessDeniedException e) {
            throw new IOException("this process may not read it", e);
        }
    }

    private static List<KerberosKey> select(byte[] content, String service) throws IOException {
        List<KerberosKey> own = KeytabFormat.keys(content).stream()
                .filter(key -> KeytabFormat.hasPrefix(key, service + "/"))
                .toList();
        if (own.isEmpty()) {
            throw new IOException("it has no key for " + service + "/HOST; check sasl.kerberos.service.name");
        }
        return own;
    }

    /** Reads the file again. It compares contents, since a copy may keep the file's time. Blocks. */
    public synchronized void reload() {
        try {
            byte[] found = read(file);
            if (!Arrays.equals(found, content)) {
                keys = select(found, service);
                content = found;
                LOG.info("the keytab {} has changed, and has keys for {}", file, describe());
            }
            findings = List.of();
        } catch (IOException e) {
            String text = "cannot use the keytab " + file + ": " + e.getMessage()
                    + ". Its earlier keys stay in use, but a restart would fail";
            List<Finding> current = List.of(new Finding(Finding.Kind.KEYTAB_UNUSABLE, "", text));
            if (!current.equals(findings)) {
                LOG.warn("{}", text);
            }
            findings = current;
        }
    }

    /** At least one. */
    List<KerberosKey> keys() {
        return keys;
    }

    /** That of krb5.conf, or else the only realm of the keys, or else empty. */
    public String defaultRealm() {
        try {
            return new KerberosPrincipal(service).getRealm();
        } catch (IllegalArgumentException e) {
            List<String> realms = keys.stream()
                    .map(key -> key.getPrincipal().getRealm())
                    .distinct()
                    .toList();
            return realms.size() == 1 ? realms.getFirst() : "";
        }
    }

    /** Why clients that connect to this host may be unable to log in. */
    public Optional<String> warning(String host) {
        String name = service + "/" + host.toLowerCase(Locale.ROOT);
        List<KerberosKey> ofHost = keys.stream()
                .filter(key -> KeytabFormat.hasPrefix(key, name + "@"))
                .toList();
        if (ofHost.isEmpty()) {
            return Optional.of(file + " has no key for " + name + ", only for " + describe());
        }
        return ofHost.stream().anyMatch(key -> AES_TYPES.contains(key.getKeyType()))
                ? Optional.empty()
                : Optional.of(file + " has no AES key for " + name + ", and Java refuses the other types by default");
    }

    /** The names and versions of the keys. */
    public String describe() {
        return Escapes.printable(keys.stream()
                .map(key -> key.getPrincipal() + " (version " + key.getVersionNumber() + ")")
                .distinct()
                .collect(Collectors.joining(", ")));
    }

    @Override
    public List<Finding> findings() {
        return findings;
    }
}
