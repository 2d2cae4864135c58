package io.tidemark.server.kafka.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.Finding;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServiceKeytabTest {
    private static final int AES = 17;
    private static final int RC4 = 23;

    @TempDir
    private Path directory;

    private static byte[] entry(String service, String host, int version, int type) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(2);
        out.writeUTF("R");
        out.writeUTF(service);
        out.writeUTF(host);
        out.writeLong(0);
        out.writeByte(version);
        out.writeShort(type);
        out.writeUTF("sixteen-byte-key");
        out.writeInt(version);
        return ByteBuffer.allocate(Integer.BYTES + bytes.size())
                .putInt(bytes.size())
                .put(bytes.toByteArray())
                .array();
    }

    private Path write(byte[]... entries) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(new byte[] {5, 2});
        Stream.of(entries).forEach(bytes::writeBytes);
        return Files.write(directory.resolve("keytab"), bytes.toByteArray());
    }

    @Test
    void shouldTakeOnlyItsServicesKeysAndSkipHoles() throws IOException {
        byte[] hole = ByteBuffer.allocate(12).putInt(-8).array();
        Path file = write(
                entry("kafka", "a", 1, AES),
                hole,
                entry("kafka2", "a", 1, AES),
                entry("kafka", "b", 300, AES),
                new byte[7]);

        assertThat(new ServiceKeytab(file, "kafka").describe())
                .isEqualTo("kafka/a@R (version 1), kafka/b@R (version 300)");
    }

    @Test
    void shouldWarnOfAHostWithoutAUsableKey() throws IOException {
        ServiceKeytab keytab =
                new ServiceKeytab(write(entry("kafka", "a.b", 1, AES), entry("kafka", "old", 1, RC4)), "kafka");

        assertThat(keytab.warning("A.b")).isEmpty();
        assertThat(keytab.warning("a").orElseThrow()).contains("no key for kafka/a, only for kafka/a.b@R");
        assertThat(keytab.warning("old").orElseThrow()).contains("no AES key");
    }

    @Test
    void shouldSayWhyAFileIsUnusable() throws IOException {
        Path file = write(entry("HTTP", "a", 1, AES));
        assertThatThrownBy(() -> new ServiceKeytab(file, "kafka")).hasMessageContaining("no key for kafka/HOST");
        Files.writeString(file, "BQIAAAB");
        assertThatThrownBy(() -> new ServiceKeytab(file, "kafka")).hasMessageStartingWith("it is not a keytab");
        write(new byte[ServiceKeytab.MAX_BYTES]);
        assertThatThrownBy(() -> new ServiceKeytab(file, "kafka")).hasMessageContaining("larger than");
        assertThatThrownBy(() -> new ServiceKeytab(directory, "kafka")).hasMessageContaining("no such file");
    }

    @Test
    void shouldKeepItsKeysUntilANewFileIsWhole() throws IOException {
        ServiceKeytab keytab = new ServiceKeytab(write(entry("kafka", "a", 1, AES)), "kafka");
        byte[] next = entry("kafka", "a", 2, AES);

        for (int length = 0; length < next.length; length++) {
            write(Arrays.copyOf(next, length));
            keytab.reload();
            assertThat(keytab.describe()).isEqualTo("kafka/a@R (version 1)");
            assertThat(keytab.findings()).map(Finding::kind).containsExactly(Finding.Kind.KEYTAB_UNUSABLE);
        }
        write(next);
        keytab.reload();

        assertThat(keytab.describe()).isEqualTo("kafka/a@R (version 2)");
        assertThat(keytab.findings()).isEmpty();
    }

    @Test
    void shouldSurviveEveryFlippedBit() throws IOException {
        byte[] whole = Files.readAllBytes(write(entry("kafka", "a", 1, AES)));

        for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
            byte[] damaged = whole.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            try {
                assertThat(KeytabFormat.keys(damaged)).hasSizeLessThan(2);
            } catch (IOException e) {
                assertThat(e).hasMessageNotContaining("sixteen");
            }
        }
    }

    @Test
    void shouldTryTheNamedVersionFirstAndThenAFewOfTheNewest() {
        List<KerberosKey> keys = IntStream.rangeClosed(1, 20)
                .mapToObj(version ->
                        new KerberosKey(new KerberosPrincipal("kafka/a@R"), new byte[] {(byte) version}, AES, version))
                .toList();

        assertThat(new TicketLabel("kafka/A@R", 3, AES).candidates(keys))
                .map(KerberosKey::getVersionNumber)
                .hasSize(TicketLabel.MAX_KEYS)
                .startsWith(3, 20, 19);
        assertThat(new TicketLabel("kafka/a@R", 3, RC4).candidates(keys)).isEmpty();
        assertThat(new TicketLabel("HTTP/a@R", 3, AES).candidates(keys)).isEmpty();
    }

    @Test
    void shouldIgnoreALineEndAfterTheLastEntry() throws IOException {
        Path file = write(entry("kafka", "a", 1, AES), new byte[] {'\r', '\n'});

        assertThat(new ServiceKeytab(file, "kafka").describe()).isEqualTo("kafka/a@R (version 1)");
    }
}
