package io.tidemark.mirror.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SourceSettingsTest {
    @TempDir
    private Path directory;

    @Test
    void shouldReadAClientsFileAsWindowsSavesItAndIgnoreItsOtherKeys() throws IOException {
        String text = """
                bootstrap.servers = "SASL_SSL://a.example:9092, [::1]:9093,"  # production
                security.protocol=sasl_plaintext
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule\u00a0required\u00a0\\
                    username="app" \\
                    password="a; #b";
                ssl.truststore.location=/unused
                key.serializer=org.example.Keys
                """;
        Files.writeString(directory.resolve("old.properties"), text.replace("\n", "\r\n"), StandardCharsets.UTF_16);

        SourceSettings settings = SourceSettings.of(SourceFile.in(directory, "old"));

        assertThat(settings.bootstrapServers())
                .containsExactly(new Endpoint("a.example", 9092), new Endpoint("::1", 9093));
        assertThat(settings.tls()).isEmpty();
        assertThat(settings.login())
                .get()
                .extracting("mechanism", "steps.user", "steps.password")
                .containsExactly("SCRAM-SHA-512", "app", "a; #b");
    }

    @Test
    void shouldTakeLibrdkafkasKeysAndSecretsFromAnotherFile() throws IOException {
        Files.writeString(directory.resolve("secrets"), "pw=\"$1 #x;");

        SourceSettings settings = read(
                "security.protocol=SASL_PLAINTEXT & sasl.mechanisms=PLAIN & sasl.username=app & sasl.password=${file:secrets:pw}");

        assertThat(settings.login())
                .get()
                .extracting("steps.user", "steps.password")
                .containsExactly("app", "\"$1 #x;");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../outside", "inner/../../outside", "/outside", "..", "", "a\0", "old\n"})
    void shouldNotLeaveTheDirectory(String name) throws IOException {
        Files.createDirectories(directory.resolve("sources/inner"));
        Files.writeString(directory.resolve("outside.properties"), "bootstrap.servers=a:1");

        assertThatThrownBy(() -> SourceFile.in(directory.resolve("sources"), name))
                .isInstanceOf(SourceException.class)
                .hasMessageContaining("name");
    }

    @Test
    void shouldNameTheFileThatIsMissing() {
        assertThatThrownBy(() -> SourceFile.in(directory, "new"))
                .hasMessage(directory.resolve("new.properties") + ": there is no such file");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            client.id=x                                                   | bootstrap.servers is not set
            bootstrap.servers=a:1,hunter2                                 | line 1: bootstrap.servers must be a list of host:port, separated by commas; entry 2
            bootstrap.servers=a:70000                                     | entry 1 is not
            security.protocol=SSL sasl.password=hunter2                   | security.protocol must be one of
            security.protocol=SASL_SSL                                    | not set, which means Kerberos
            security.protocol=SASL_SSL & sasl.mechanism=GSSAPI            | line 2: sasl.mechanism is GSSAPI, and that needs the options keyTab and principal
            security.protocol=SASL_SSL & sasl.jaas.config=M required useTicketCache=true principal=hunter2; | a ticket cache is not used
            security.protocol=SASL_SSL & sasl.jaas.config=M required keyTab=hunter2 principal=a; | sasl.jaas.config names a file that does not exist
            security.protocol=SASL_SSL & sasl.kerberos.keytab=hunter2 & sasl.kerberos.principal=a | sasl.kerberos.keytab names a file that does not exist
            security.protocol=SASL_SSL & sasl.mechanism=OAUTHBEARER       | OAuth is not supported
            security.protocol=SASL_SSL & sasl.mechanism=PLAIN             | sasl.jaas.config is needed
            security.protocol=SASL_SSL & sasl.mechanism=PLAIN & sasl.jaas.config=M required password="hunter2; | must have the form
            security.protocol=SASL_SSL & sasl.mechanism=PLAIN & sasl.jaas.config=M required password=hunter2;  | needs the options username and password
            security.protocol=SSL & ssl.truststore.location=hunter2       | ssl.truststore.location names a file that does not exist
            security.protocol=SSL & ssl.ca.location=old.properties        | holds no PEM certificate
            security.protocol=SSL & ssl.keystore.key=hunter2              | needs its certificate
            security.protocol=SSL & ssl.endpoint.identification.algorithm=off | must be https, or empty
            bootstrap.servers=${file:old.properties:hunter2}              | refers to a key that its file does not have
            bootstrap.servers=${vault:a:hunter2} & config.providers=vault | only ${file:PATH:KEY} is supported
            """)
    void shouldNameTheCauseAndQuoteNoValue(String lines, String cause) {
        assertThatThrownBy(() -> read(lines).bootstrapServers())
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2")
                .isInstanceOfSatisfying(
                        SourceException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(SourceException.Kind.MISCONFIGURED));
    }

    private SourceSettings read(String lines) throws IOException {
        Files.writeString(directory.resolve("old.properties"), lines.replace(" & ", "\n"));
        return SourceSettings.of(SourceFile.in(directory, "old"));
    }
}
