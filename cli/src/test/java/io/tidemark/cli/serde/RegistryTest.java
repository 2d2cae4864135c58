package io.tidemark.cli.serde;

import static io.tidemark.cli.serde.Fixtures.bytes;
import static io.tidemark.cli.serde.Fixtures.decode;
import static io.tidemark.cli.serde.Fixtures.encode;
import static io.tidemark.cli.serde.Fixtures.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.record.Header;
import io.tidemark.registry.TestRegistry;
import io.tidemark.registry.TestRegistry.Reference;
import io.tidemark.text.internal.Pem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RegistryTest {
    @TempDir
    private Path directory;

    private TestRegistry registry;
    private String address;

    @BeforeEach
    void start() throws IOException {
        registry = new TestRegistry(HttpServer.create(), "/apis/ccompat/v7");
        address = "--registry=" + registry.url() + "/";
        registry.register("order", "AVRO", Fixtures.ORDER);
    }

    @AfterEach
    void stop() {
        registry.close();
    }

    private String encodeOrder(String option) throws SchemaException {
        return encode("{\"id\":1}", address, "--value-subject=order", option);
    }

    @Test
    void shouldFollowReferencesAndEscapeSubjects() throws Exception {
        String odd = "a/../b c+ü?#%";
        registry.register(odd, "AVRO", Fixtures.ORDER);
        registry.register("list", "AVRO", "{\"type\":\"array\",\"items\":\"Order\"}", new Reference("Order", odd, 1));

        assertThat(open(address).values("auto").decode(Fixtures.record("0000000002 020200")))
                .hasToString("Value[json=[{\"id\":1}], format=Avro, schema 2]");
        assertThat(registry.requests().get(1)).contains("/v7/subjects/a%2F..%2Fb%20c%2B%C3%BC%3F%23%25/versions/1");
        assertThatThrownBy(() -> encode("1", address, "--value-subject=.."))
                .hasMessageContaining("not a valid subject");
    }

    @Test
    void shouldEncodeByAVersionOrAnId() throws Exception {
        registry.register("order", "AVRO", Fixtures.ORDER.replace("int", "long"));

        assertThat(encodeOrder("--value-version=latest")).isEqualTo("000000000202");
        assertThat(encodeOrder("--value-version=1")).isEqualTo("000000000102");
        assertThat(encode("{\"id\":1}", address, "--value-schema-id=1")).isEqualTo("000000000102");
        assertThatThrownBy(() -> encodeOrder("--value-version=3")).hasMessageContaining("no subject order version 3");
    }

    @ParameterizedTest
    @CsvSource({"A, a, 00", "B, b, 0202", "B.Inner, inner, 040200"})
    void shouldNameAMessageInThePrefixOrAHeader(String message, String field, String indexes) throws Exception {
        int id = registry.register("m", "PROTOBUF", Fixtures.MESSAGES);
        String json = "{\"" + field + "\":1}";
        String hex = "0000000002" + indexes + "0801";
        Decoder values = open(address).values("auto");

        assertThat(encode(json, address, "--value-subject=m", "--value-message=" + message))
                .isEqualTo(hex);
        assertThat(decode(values, hex)).isEqualTo(json);
        assertThat(decode(values, "0801", new Header("__value_schema_id", bytes("01" + registry.guid(id) + indexes))))
                .isEqualTo(json);
    }

    @Test
    void shouldWriteAvroBytesWithoutALength() throws Exception {
        registry.register("b", "AVRO", "\"bytes\"");

        String json = decode(open(address).values("auto"), "0000000002 ff0001");

        assertThat(encode(json, address, "--value-subject=b")).isEqualTo("0000000002ff0001");
    }

    @Test
    void shouldGiveTheReasonAndGoOn() {
        registry.register("m", "PROTOBUF", Fixtures.MESSAGES);
        registry.register("loop", "AVRO", "\"L\"", new Reference("L", "loop", 1));
        registry.register("huge", "AVRO", " ".repeat(RegistryClient.MAX_RESPONSE_BYTES));
        Decoder values = open(address).values("auto");

        assertThat(decode(values, "0000000002")).contains("indexes");
        assertThat(decode(values, "0000000002 feffffff0f")).contains("indexes");
        assertThat(decode(values, "0000000003 00")).contains("refers to itself");
        assertThat(decode(values, "0000000004 00")).contains("larger than");
        assertThat(decode(values, "0000000005 00")).contains("no such schema", "isTransient=false");
        assertThat(decode(values, "02", new Header("__value_schema_id", bytes("01"))))
                .contains("holds no schema id");
        assertThat(decode(values, "0000000000000001")).isEqualTo("Raw[]");
        assertThat(decode(values, "0000000001 02")).isEqualTo("{\"id\":1}");
    }

    @Test
    void shouldTellThatItWouldWait() {
        Decoder values = open(address).values("auto");
        registry.stall();

        assertThat(values.isReady(Fixtures.record("0000000001 02"))).isFalse();
        registry.recover();

        assertThat(decode(values, "0000000001 02")).isEqualTo("{\"id\":1}");
        assertThat(registry.requests()).hasSize(1);
    }

    @Test
    void shouldFollowNoRedirect() {
        registry.failWith(307);

        assertThat(decode(open(address).values("auto"), "0000000001 02")).contains("redirects", "isTransient=true");
        assertThat(registry.requests()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"basic, me:hunter2, Basic bWU6aHVudGVyMg==", "token, hunter2, Bearer hunter2"})
    void shouldAuthenticateAndPrintNoSecret(String kind, String secret, String header) throws Exception {
        registry.requireAuthorization(header);
        String option = "--registry-" + kind + "-file=";
        Path file = Files.writeString(directory.resolve("secret"), secret + "-expired");
        Decoder values = open(address, option + file).values("auto");

        assertThatThrownBy(() -> encodeOrder(option + file))
                .hasMessageContaining("401")
                .hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> encodeOrder(option + secret))
                .hasMessageContaining("no such file")
                .hasMessageNotContaining("hunter2");
        Files.writeString(file, "\ufeff" + secret + "\r\n");
        assertThat(decode(values, "0000000001 02")).isEqualTo("{\"id\":1}");
    }

    @Test
    void shouldTrustPlainHttpOnlyOnLoopback() {
        assertThat(RegistryAddress.isConfidential(URI.create("http://127.0.0.1.invalid")))
                .isFalse();
        assertThat(RegistryAddress.isConfidential(URI.create("http://[::1]:8081")))
                .isTrue();
    }

    @Test
    void shouldTrustAPrivateAuthority() throws Exception {
        TestAuthority authority = TestAuthority.in(directory);
        try (TestRegistry secure = new TestRegistry(httpsServer(Pem.read(authority.broker(1))), "")) {
            secure.register("order", "AVRO", Fixtures.ORDER);
            address = "--registry=" + secure.url();

            assertThat(encodeOrder("--registry-ca=" + authority.ca())).isEqualTo("000000000102");
            assertThatThrownBy(() -> encodeOrder("--registry-ca=")).hasMessageContaining("not trusted");
        }
    }

    private static HttpsServer httpsServer(Pem pem) throws Exception {
        X509Certificate[] chain = pem.certificates().toArray(X509Certificate[]::new);
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("key", pem.key(chain[0], Optional.empty()), new char[0], chain);
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return server;
    }

    @Test
    void shouldReadASchemaNearTheLimitThatEscapesMakeLarger() {
        registry.register("large", "AVRO", Fixtures.ORDER + "\n".repeat(Limits.MAX_SCHEMA_BYTES - 100));

        assertThat(decode(open(address).values("auto"), "0000000002 02")).isEqualTo("{\"id\":1}");
    }

    @Test
    void shouldSayWhereAResponseIsNotJsonWithoutQuotingIt() {
        registry.registerVerbatim("broken", "\"schema\":hunter2");

        assertThat(decode(open(address).values("auto"), "0000000002 02"))
                .contains("column", "not valid JSON", "isTransient=true")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({
        "domainRules, [{}], true",
        "encodingRules, [{}], true",
        "domainRules, [], false",
        "migrationRules, [{}], false"
    })
    void shouldNotEncodeWithoutTheRulesThatWritersMustApply(String kind, String rules, boolean isRefused)
            throws Exception {
        registry.registerVerbatim("ruled", "\"schema\":\"\\\"int\\\"\",\"ruleSet\":{\"" + kind + "\":" + rules + "}");

        for (String option : List.of("--value-subject=ruled", "--value-schema-id=2")) {
            if (isRefused) {
                assertThatThrownBy(() -> encode("1", address, option)).hasMessageContaining("has rules");
            } else {
                assertThat(encode("1", address, option)).isEqualTo("000000000202");
            }
        }
        assertThat(decode(open(address).values("auto"), "0000000002 02")).isEqualTo("1");
    }

    @Test
    void shouldLeaveOutTheLengthOfADecimalToo() throws Exception {
        registry.register("d", "AVRO", "{\"type\":\"bytes\",\"logicalType\":\"decimal\",\"precision\":9,\"scale\":2}");

        assertThat(decode(open(address).values("auto"), "0000000002 0230")).isEqualTo("5.60");
        assertThat(encode("5.60", address, "--value-subject=d")).isEqualTo("00000000020230");
    }

    @ParameterizedTest
    @CsvSource({"order, :.eu:order", ":.us:order, :.us:order"})
    void shouldLookForAReferenceInItsSchemasContext(String reference, String subject) throws Exception {
        registry.register(subject, "AVRO", Fixtures.ORDER.replace("int", "float"));
        registry.register(":.eu:any", "AVRO", "[\"Order\"]", new Reference("Order", reference, 1));

        assertThat(encode("{\"id\":2}", address, "--value-subject=:.eu:any")).isEqualTo("00000000030000000040");
    }
}
