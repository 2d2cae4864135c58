package io.tidemark.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.client.tls.Credentials;
import io.tidemark.model.TlsFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PemFilesTest {
    @Test
    void shouldReadPemHoweverItWasSaved(@TempDir Path directory) throws Exception {
        TestAuthority authority = TestAuthority.in(directory);
        Path file = authority.broker(1);
        TlsFiles files = TlsFiles.of(authority.ca(), file);
        String pem = Files.readString(file);
        List<X509Certificate> chain = Credentials.read(files).chain();

        for (String text : List.of(
                "\ufeffCaf\u00e9's key:\n" + pem.replace("\n", " \r\n  ") + "Regards",
                pem.strip().replace("\n", "\\n"),
                pem.replace("\n", " "),
                pem.replace("-----", "\u2014\u2013"))) {
            for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16", "UTF-32", "windows-1252")) {
                Files.write(file, text.getBytes(charset));
                assertThat(Credentials.read(files).chain()).as(charset).isEqualTo(chain);
            }
        }

        int split = pem.indexOf("-----BEGIN CERTIFICATE");
        Files.writeString(file, pem.substring(0, split), StandardCharsets.UTF_16);
        Files.writeString(file, pem.substring(split), StandardOpenOption.APPEND);
        assertThat(Credentials.read(files).chain()).isEqualTo(chain);

        Files.writeString(file, "\nAAAA\n-----END CERTIFICATE-----\n" + pem);
        assertThatThrownBy(() -> Credentials.read(files)).hasMessageEndingWith("END line is missing (line 3)");
        Files.write(file, chain.get(0).getEncoded());
        assertThatThrownBy(() -> Credentials.read(files)).hasMessageContaining("is DER, PKCS#12 or JKS, not PEM");
    }
}
