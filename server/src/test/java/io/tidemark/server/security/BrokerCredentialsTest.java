package io.tidemark.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.client.tls.Credentials;
import io.tidemark.model.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BrokerCredentialsTest {
    @Test
    void shouldKeepItsCertificateWhileTheFileIsUnusableAndSayWhy(@TempDir Path directory) throws IOException {
        TestAuthority authority = TestAuthority.in(directory);
        String expired = Files.readString(authority.run(0, "broker", "1", "127.0.0.1"));
        Path file = authority.broker(1);
        String good = Files.readString(file);
        int split = good.indexOf("-----BEGIN CERTIFICATE");
        List<String> secrets = TestAuthority.secretsOf(file);
        TlsFiles files = TlsFiles.of(authority.ca(), file);
        BrokerCredentials own = new BrokerCredentials(files, 1);
        Credentials before = own.get();
        MeterRegistry registry = new SimpleMeterRegistry();
        own.meter(registry);
        Map<String, String> unusable = Map.of(
                "expired at",
                expired,
                "that of broker-2, not of broker-1",
                Files.readString(authority.broker(2)),
                "not signed by a trusted CA",
                Files.readString(TestAuthority.in(directory.resolve("foreign")).broker(1)),
                "belongs to another certificate",
                good.substring(0, split) + expired.substring(split),
                "cut short",
                good.substring(0, split + 100),
                "no PEM certificate",
                good.substring(0, split),
                "damaged certificate",
                good.replace("PRIVATE KEY", "CERTIFICATE"),
                "unencrypted PKCS#8",
                expired.replace("PRIVATE", "ENCRYPTED PRIVATE"));

        for (Map.Entry<String, String> each : unusable.entrySet()) {
            Files.writeString(file, each.getValue());
            own.reload();

            assertThat(own.get()).isSameAs(before);
            assertThat(registry.get("tidemark.tls.reload.failing").gauge().value())
                    .isOne();
            assertThatThrownBy(() -> new BrokerCredentials(files, 1))
                    .message()
                    .contains(each.getKey())
                    .doesNotContain(secrets);
        }

        authority.broker(1);
        own.reload();
        assertThat(own.get().chain()).isNotEqualTo(before.chain());
        assertThat(registry.get("tidemark.tls.reload.failing").gauge().value()).isZero();
    }
}
