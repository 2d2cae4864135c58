package io.tidemark.kafkatests.kerberos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.security.auth.module.Krb5LoginModule;
import io.tidemark.cli.dev.FreePorts;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.admin.kadmin.local.LocalKadmin;
import org.apache.kerby.kerberos.kerb.admin.kadmin.local.LocalKadminImpl;
import org.apache.kerby.kerberos.kerb.crypto.EncryptionHandler;
import org.apache.kerby.kerberos.kerb.keytab.Keytab;
import org.apache.kerby.kerberos.kerb.keytab.KeytabEntry;
import org.apache.kerby.kerberos.kerb.server.KdcConfigKey;
import org.apache.kerby.kerberos.kerb.server.KdcServer;
import org.apache.kerby.kerberos.kerb.type.KerberosTime;
import org.apache.kerby.kerberos.kerb.type.base.EncryptionKey;
import org.apache.kerby.kerberos.kerb.type.base.EncryptionType;
import org.apache.kerby.kerberos.kerb.type.base.PrincipalName;

/** A KDC on loopback. Until it is closed, it is this JVM's Kerberos configuration, so there can be only one at a time. */
final class Kdc implements AutoCloseable {
    static final String REALM = "TIDEMARK.TEST";
    static final String CONF_PROPERTY = "java.security.krb5.conf";
    static final EncryptionType AES = EncryptionType.AES128_CTS_HMAC_SHA1_96;

    private final Path directory;
    private final int port;
    private final KdcServer server = new KdcServer();
    private final Optional<String> earlierConf = Optional.ofNullable(System.getProperty(CONF_PROPERTY));
    private final LocalKadmin admin;
    private boolean isStopped;

    Kdc(Path directory) throws Exception {
        this.directory = directory;
        port = FreePorts.of(new SystemRandomness()).find(1).get(0);
        server.setKdcRealm(REALM);
        server.setKdcHost("127.0.0.1");
        server.setKdcTcpPort(port);
        server.setAllowUdp(false);
        server.getKdcConfig().setString(KdcConfigKey.ENCRYPTION_TYPES, AES.getName());
        server.getKdcConfig().setBoolean(KdcConfigKey.PREAUTH_REQUIRED, false);
        server.getKdcConfig().setLong(KdcConfigKey.MINIMUM_TICKET_LIFETIME, 1L);
        server.init();
        admin = new LocalKadminImpl(server.getKdcSetting(), server.getIdentityService());
        admin.createBuiltinPrincipals();
        server.start();
        System.setProperty(CONF_PROPERTY, conf().toString());
        configure(Duration.ofHours(1), Duration.ofMinutes(5));
    }

    /** Applies from the next login at the KDC. */
    void configure(Duration ticketLifetime, Duration clockSkew) throws IOException {
        Files.writeString(conf(), """
                [libdefaults]
                default_realm = %1$s
                dns_lookup_kdc = false
                dns_lookup_realm = false
                dns_uri_lookup = false
                dns_canonicalize_hostname = false
                qualify_shortname = ""
                rdns = false
                udp_preference_limit = 1
                ticket_lifetime = %3$d
                clockskew = %4$d
                [realms]
                %1$s = {
                  kdc = 127.0.0.1:%2$d
                }
                """.formatted(REALM, port, ticketLifetime.toSeconds(), clockSkew.toSeconds()));
        refreshJdk();
    }

    /** The JDK reads krb5.conf again only for a login. This one has no credentials, and fails before it sends anything. */
    private static void refreshJdk() {
        assertThatThrownBy(() -> logIn(Map.of("refreshKrb5Config", "true"))).isInstanceOf(LoginException.class);
    }

    Path conf() {
        return directory.resolve("krb5.conf");
    }

    /** Creates the principals, and returns the keytab that has their keys. */
    Path create(String keytab, String... names) throws KrbException {
        Path file = directory.resolve(keytab);
        for (String name : names) {
            admin.addPrincipal(name + "@" + REALM);
            export(name, file);
        }
        return file;
    }

    /** A broker's keytab. Clients differ in whether they look up the name of an address. */
    Path createBroker() throws KrbException {
        return create("kafka.keytab", "kafka/localhost", "kafka/127.0.0.1");
    }

    /** Adds the current key to a keytab. */
    void export(String name, Path keytab) throws KrbException {
        admin.exportKeytab(keytab.toFile(), name + "@" + REALM);
    }

    /** Adds the current key to a keytab under another name and version. */
    void exportAs(String name, String label, int version, Path keytab) throws KrbException, IOException {
        Keytab entries = Keytab.loadKeytab(keytab.toFile());
        entries.addEntry(
                new KeytabEntry(new PrincipalName(label + "@" + REALM), KerberosTime.now(), version, key(name)));
        entries.store(keytab.toFile());
    }

    void rotate(String name) throws KrbException {
        var identity = admin.getPrincipal(name + "@" + REALM);
        EncryptionKey key = EncryptionHandler.random2Key(AES);
        key.setKvno(identity.getKeyVersion() + 1);
        identity.setKeyVersion(key.getKvno());
        identity.addKey(key);
        server.getIdentityService().updateIdentity(identity);
    }

    EncryptionKey key(String name) throws KrbException {
        return admin.getPrincipal(name + "@" + REALM).getKey(AES);
    }

    static Subject logIn(String name, Path keytab) throws LoginException {
        return logIn(
                Map.of("useKeyTab", "true", "doNotPrompt", "true", "keyTab", keytab.toString(), "principal", name));
    }

    private static Subject logIn(Map<String, String> options) throws LoginException {
        Subject subject = new Subject();
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(subject, null, new HashMap<>(), options);
        module.login();
        module.commit();
        return subject;
    }

    static String jaas(String name, Path keytab) {
        return "%s required useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"%s@%s\";"
                .formatted(Krb5LoginModule.class.getName(), keytab, name, REALM);
    }

    /** The settings of a Java client or a link; the caller may add to them. */
    static Map<String, Object> client(String bootstrap, String name, Path keytab) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.jaas.config",
                jaas(name, keytab)));
    }

    void stop() throws KrbException {
        if (!isStopped) {
            isStopped = true;
            server.stop();
        }
    }

    @Override
    public void close() throws KrbException {
        earlierConf.ifPresentOrElse(
                conf -> System.setProperty(CONF_PROPERTY, conf), () -> System.clearProperty(CONF_PROPERTY));
        refreshJdk();
        stop();
    }
}
