package io.tidemark.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.client.tls.Credentials;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BrokerCredentialsTest {
    private static final List<Endpoint> LOOPBACK = List.of(new Endpoint("127.0.0.1", 0));

    @Test
    void shouldKeepItsCertificateWhileTheFileIsUnusableAndSayWhy(@TempDir Path directory) throws IOException {
        TestAuthority authority = TestAuthority.in(directory);
        String expired = Files.readString(authority.run(0, "broker", "1", "127.0.0.1"));
        Path file = authority.broker(1);
        String good = Files.readString(file);
        int split = good.indexOf("-----BEGIN CERTIFICATE");
        List<String> secrets = TestAuthority.secretsOf(file);
        TlsFiles files = TlsFiles.of(authority.ca(), file);
        BrokerCredentials own = new BrokerCredentials(files, 1, LOOPBACK);
        Credentials before = own.get();
        MeterRegistry registry = new SimpleMeterRegistry();
        own.meterExpiry(registry, "broker", Optional.of("ca"));
        BrokerCredentials.meterFailures(registry, List.of(own));
        Map<String, String> unusable = Map.of(
                "expired at",
                expired,
                "that of broker-2, not of broker-1",
                Files.readString(authority.broker(2)),
                "not signed by a trusted CA",
                Files.readString(TestAuthority.in(directory.resolve("foreign")).broker(1)),
                "belongs to another certificate",
                good.substring(0, split) + expired.substring(split),
                "is truncated",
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
            assertThatThrownBy(() -> new BrokerCredentials(files, 1, LOOPBACK))
                    .message()
                    .contains(each.getKey())
                    .doesNotContain(secrets);
        }

        authority.broker(1);
        own.reload();
        assertThat(own.get().chain()).isNotEqualTo(before.chain());
        assertThat(registry.get("tidemark.tls.reload.failing").gauge().value()).isZero();
    }

    @Test
    void shouldKeepItsCertificateUnlessTheNewOneCoversEveryAdvertisedHost(@TempDir Path directory) throws IOException {
        TestAuthority authority = TestAuthority.in(directory);
        TlsFiles files = TlsFiles.of(authority.ca(), authority.run(1, "broker", "1", "one.example.net", "fd00::1"));
        List<Endpoint> advertised = List.of(new Endpoint("ONE.example.net", 9092), new Endpoint("fd00:0::1", 9093));
        BrokerCredentials own = new BrokerCredentials(files, 1, advertised);
        Credentials before = own.get();
        MeterRegistry registry = new SimpleMeterRegistry();
        own.meterExpiry(registry, "broker", Optional.of("ca"));
        BrokerCredentials.meterFailures(registry, List.of(own));

        for (Map.Entry<String, String> each : Map.of("one.example.net", "fd00:0::1", "fd00::1", "ONE.example.net")
                .entrySet()) {
            authority.run(1, "broker", "1", each.getKey());
            own.reload();

            assertThat(own.get()).isSameAs(before);
            assertThat(registry.get("tidemark.tls.reload.failing").gauge().value())
                    .isOne();
            assertThatThrownBy(() -> new BrokerCredentials(files, 1, advertised))
                    .hasMessageContaining("not valid for the advertised host " + each.getValue());
        }
    }

    /** Certificates that certs.sh would not make. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "20200101000000Z | extendedKeyUsage=serverAuth,clientAuth |",
                "20900101000000Z | extendedKeyUsage=serverAuth,clientAuth | is not valid before 2090",
                "20200101000000Z | extendedKeyUsage=serverAuth | cannot be used here",
                "20200101000000Z | extendedKeyUsage=clientAuth | cannot be used here",
                "20200101000000Z | keyUsage=critical,keyAgreement | cannot be used here"
            })
    void shouldJudgeDatesUsageAndWildcards(String start, String extension, String refusal, @TempDir Path directory)
            throws Exception {
        TestAuthority authority = TestAuthority.in(directory);
        Files.writeString(directory.resolve("extensions"), extension + "\nsubjectAltName=DNS:*.example.net\n");
        Files.writeString(
                directory.resolve("ca.cnf"),
                "[own]\ndatabase=index\nserial=serial\ndefault_md=sha256\npolicy=names\n[names]\ncommonName=supplied\n");
        String script = "touch index; echo 01 >serial"
                + "; openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -subj /CN=broker-1 -out csr"
                + "; openssl ca -batch -config ca.cnf -name own -cert ca.crt -keyfile ca.key -outdir . -in csr -out crt"
                + " -extfile extensions -enddate 20990101000000Z -startdate " + start + "; cat key crt >own.pem";
        Process openssl = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .start();
        assertThat(openssl.waitFor()).isZero();
        TlsFiles files = TlsFiles.of(authority.ca(), directory.resolve("own.pem"));
        List<Endpoint> advertised = List.of(new Endpoint("one.example.net", 9092));

        if (refusal == null) {
            assertThat(new BrokerCredentials(files, 1, advertised).get().chain())
                    .hasSize(1);
        } else {
            assertThatThrownBy(() -> new BrokerCredentials(files, 1, advertised))
                    .hasMessageContaining(refusal);
        }
    }
}
