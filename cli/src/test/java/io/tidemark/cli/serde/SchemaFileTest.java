package io.tidemark.cli.serde;

import static io.tidemark.cli.serde.Fixtures.decode;
import static io.tidemark.cli.serde.Fixtures.encode;
import static io.tidemark.cli.serde.Fixtures.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.schema.SchemaException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SchemaFileTest {
    @TempDir
    private Path directory;

    private String file(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return "--value-schema=" + Files.writeString(directory.resolve(name), text);
    }

    @Test
    void shouldWorkWithAndWithoutAPrefix() throws Exception {
        String schema = file("order.json", "\ufeff" + Fixtures.ORDER + "\r\n");

        assertThat(encode("{\"id\":1}", schema)).isEqualTo("02");
        assertThat(encode("{\"id\":1}", schema, "--value-schema-id=7")).isEqualTo("000000000702");
        assertThat(decode(open(schema).values("auto"), "02")).isEqualTo("{\"id\":1}");
        assertThat(decode(open(schema).values("auto"), "0000000007 02")).isEqualTo("{\"id\":1}");
        assertThat(decode(open(schema).values("bare"), "0000000007 02")).startsWith("Failed");
        assertThat(decode(open(schema).values("prefixed"), "02")).contains("no schema id");
    }

    @Test
    void shouldNotGuessIfBothReadingsFit() throws Exception {
        Serdes serdes = open(file("r.avsc", """
                {"type":"record","name":"R","fields":[{"name":"n","type":"float"},{"name":"s","type":"string"}]}"""));

        assertThat(decode(serdes.values("auto"), "000000000a 0000004000")).contains("both with and without");
        assertThat(decode(serdes.values("prefixed"), "000000000a 0000004000")).isEqualTo("{\"n\":2.0,\"s\":\"\"}");
        assertThat(decode(serdes.values("auto"), "0000000002 61")).isEqualTo("{\"n\":0.0,\"s\":\"a\"}");
    }

    @Test
    void shouldNotGuessAMessage() throws Exception {
        String schema = file("m.proto", Fixtures.MESSAGES);
        Serdes named = open(schema, "--value-message=A");

        assertThat(decode(open(schema).values("auto"), "0801")).contains("--value-message must name one of A, B");
        assertThat(decode(open(schema).values("auto"), "0000000001 0202 0801")).isEqualTo("{\"b\":1}");
        assertThat(decode(named.values("auto"), "0000000001 0202 0801")).contains("another message");
        assertThat(decode(named.values("prefixed"), "0000000001 0202 0801")).isEqualTo("{\"a\":1}");
    }

    @Test
    void shouldNotGuessALanguage() {
        assertThatThrownBy(() -> open(file("s.json", "{\"type\":\"string\"}"))).hasMessageContaining("not clear");
    }

    @Test
    void shouldFindImportsOnTheSearchPath() throws Exception {
        file("shop/m.proto", Fixtures.MESSAGES);
        String schema = file("shop/c.proto", "syntax = \"proto3\"; import \"shop/m.proto\"; message C { A x = 1; }");

        assertThatThrownBy(() -> open(schema)).hasMessageContaining("c.proto refers to shop/m.proto: no such file");
        assertThat(encode("{\"x\":{\"a\":1}}", schema, "--schema-path=" + directory))
                .isEqualTo("0a020801");
        assertThat(encode("{\"a\":1}", schema, "--schema-path=" + directory, "--value-message=A"))
                .isEqualTo("0801");
    }

    @Test
    void shouldResolveARefFromItsOwnFileAndStayInTheDirectory() throws Exception {
        file("leaf.json", "{\"type\":\"string\"}");
        file("sub/leaf.json", "{\"type\":\"integer\"}");
        file("sub/middle.json", "{\"$ref\":\"leaf.json\"}");
        String schema = file("root.json", "{\"$ref\":\"sub/middle.json\"}");

        assertThat(encode("1", schema)).isEqualTo("31");
        assertThatThrownBy(() -> encode("\"a\"", schema)).isInstanceOf(SchemaException.class);
        assertThatThrownBy(() -> open(file("sub/up.json", "{\"$ref\":\"../leaf.json\"}")))
                .hasMessageContaining("--schema-path");
    }

    @Test
    void shouldReadAmbiguousIndexesOnlyIfThePrefixIsOverridden() throws Exception {
        String schema = file("m.proto", """
                syntax = "proto3";
                message M { map<bool, bool> m = 1; message A { int32 a = 1; } message B { int32 b = 1; } }""");
        Serdes named = open(schema, "--value-message=B");
        String ambiguous = "0000000001 040002 0801";

        assertThat(decode(open(schema).values("auto"), ambiguous)).contains("M.A or M.B");
        assertThat(decode(named.values("auto"), ambiguous)).contains("prefixed overrides");
        assertThat(decode(named.values("prefixed"), ambiguous)).isEqualTo("{\"b\":1}");
        assertThat(decode(named.values("auto"), "0000000001 040004 0801")).isEqualTo("{\"b\":1}");
    }
}
