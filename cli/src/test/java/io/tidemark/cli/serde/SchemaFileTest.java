package io.tidemark.cli.serde;

import static io.tidemark.cli.serde.Fixtures.decode;
import static io.tidemark.cli.serde.Fixtures.encode;
import static io.tidemark.cli.serde.Fixtures.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import io.tidemark.cli.schema.SchemaException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    @Test
    void shouldNotGuessAFileOfADescriptorSet() throws Exception {
        FileDescriptorSet.Builder set = FileDescriptorSet.newBuilder();
        for (String name : List.of("a", "b")) {
            FileDescriptorProto.Builder file =
                    set.addFileBuilder().setName(name).setPackage(name);
            file.addMessageTypeBuilder()
                    .setName("M")
                    .addFieldBuilder()
                    .setName(name)
                    .setNumber(1)
                    .setType(FieldDescriptorProto.Type.TYPE_INT32);
        }
        Path path = Files.write(directory.resolve("all.desc"), set.build().toByteArray());
        String schema = "--value-schema=" + path;
        String hex = "0000000001000801";

        assertThat(decode(open(schema).values("auto"), hex)).contains("which file");
        assertThat(decode(open(schema, "--value-message=a.M").values("auto"), hex))
                .isEqualTo("{\"a\":1}");
        assertThat(encode("{\"a\":1}", schema, "--value-message=a.M", "--value-schema-id=1"))
                .isEqualTo(hex);

        set.getFileBuilder(0).addDependency("b");
        Files.write(path, set.build().toByteArray());
        assertThat(decode(open(schema).values("auto"), hex)).isEqualTo("{\"a\":1}");
    }

    @Test
    void shouldReadTheIndexOfOldPythonSerializers() throws Exception {
        Decoder values = open(file("m.proto", Fixtures.MESSAGES)).values("auto");

        assertThat(decode(values, "0000000001 0100 0801")).isEqualTo("{\"a\":1}");
        assertThat(decode(values, "0000000001 0101 0801")).isEqualTo("{\"b\":1}");
        assertThat(decode(values, "0000000001 020100 0801")).contains("not valid");
        assertThat(decode(values, "0000000001 01")).contains("not valid");
    }

    @Test
    void shouldReadAPrefixWithoutIndexesIfTheMessageIsClear() throws Exception {
        String one = file("one.proto", "message A { optional int32 a = 1; }");
        String several = file("m.proto", Fixtures.MESSAGES);
        String deep = file("d.proto", "message A { message B { message C { message D { optional int32 d = 1; } } } }");
        String hex = "0000000001 0801";

        assertThat(decode(open(one).values("auto"), hex)).isEqualTo("{\"a\":1}");
        assertThat(decode(open(several).values("auto"), hex)).contains("several messages");
        assertThat(decode(open(several, "--value-message=B").values("auto"), hex))
                .isEqualTo("{\"b\":1}");
        assertThat(decode(open(deep).values("auto"), "0000000001 0800000000 0801"))
                .isEqualTo("{\"d\":1}");
    }
}
