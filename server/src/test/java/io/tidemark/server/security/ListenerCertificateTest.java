package io.tidemark.server.security;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.client.tls.Credentials;
import io.tidemark.client.tls.TrialHandshake;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ListenerCertificateTest {
    private static final Endpoint ADVERTISED = new Endpoint("example.net", 443);

    @Test
    void shouldReloadAnyServersCertificateUnlessItsClientsWouldLoseByIt(@TempDir Path directory) throws IOException {
        TestAuthority issuer = TestAuthority.in(directory.resolve("issuer"));
        Path clientsCa = TestAuthority.in(directory.resolve("clients")).ca();
        Path file = Files.copy(issuer.run(1, "zookeeper", "1", "other.example.net"), directory.resolve("own.pem"));
        BrokerCredentials own = BrokerCredentials.ofListener(TlsFiles.of(clientsCa, file), "OUT", ADVERTISED);
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        BrokerCredentials.meterFailures(registry, List.of(own));
        Credentials first = own.get();

        Files.copy(issuer.run(1, "zookeeper", "1", "example.net"), file, REPLACE_EXISTING);
        own.reload();
        Credentials fitting = own.get();
        assertThat(fitting).isNotEqualTo(first);
        assertThat(registry.get("tidemark.tls.reload.failing").gauge().value()).isZero();

        for (Path worse : List.of(
                issuer.run(1, "zookeeper", "2", "other.example.net"), issuer.run(0, "zookeeper", "3", "example.net"))) {
            Files.copy(worse, file, REPLACE_EXISTING);
            own.reload();
            assertThat(own.get()).isEqualTo(fitting);
            assertThat(registry.get("tidemark.tls.reload.failing").gauge().value())
                    .isOne();
        }
        assertThatThrownBy(() -> BrokerCredentials.ofListener(TlsFiles.of(clientsCa, file), "OUT", ADVERTISED))
                .hasMessageContainingAll("listener OUT", "expired");
    }

    @Test
    void shouldServeABundleWithARepeatedCertificateAndAnUnrelatedOne(@TempDir Path directory) throws Exception {
        TestAuthority issuer = TestAuthority.in(directory.resolve("issuer"));
        Path file = issuer.run(1, "zookeeper", "1", "example.net");
        TlsFiles files = TlsFiles.of(issuer.ca(), file);
        Credentials plain = Credentials.read(files);
        String own = Files.readString(file);
        Files.writeString(
                file,
                own
                        + own.substring(own.indexOf("-----BEGIN CERTIFICATE"))
                        + Files.readString(issuer.client("other")).replaceFirst("(?s).*END PRIVATE KEY-+", "")
                        + Files.readString(issuer.ca()));

        Credentials bundle =
                BrokerCredentials.ofListener(files, "OUT", ADVERTISED).get();

        assertThat(bundle.chain())
                .containsExactly(plain.chain().get(0), plain.authorities().get(0));
        TrialHandshake.verifyServer(bundle, ADVERTISED);
    }
}
