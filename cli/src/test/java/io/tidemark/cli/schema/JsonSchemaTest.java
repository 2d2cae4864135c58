package io.tidemark.cli.schema;

import static io.tidemark.cli.schema.Samples.decode;
import static io.tidemark.cli.schema.Samples.encode;
import static io.tidemark.cli.schema.Samples.jsonSchema;
import static io.tidemark.cli.schema.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.json.JsonSchema;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonSchemaTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            draft-07 | 'required':['a'],'connect.index':1 | {'a':1.10} | {} | field a: required
            draft-07 | 'additionalProperties':false | {} | {'x':1} | field x:
            draft-06 | 'items':{'maximum':9007199254740992} | [9007199254740992] | [1,9007199254740993] | field [1]:
            draft-07 | 'multipleOf':2 | 4 | 9007199254740993 | must be multiple
            draft-07 | 'enum':[1,2.5,{'a':1}] | {'a':1} | 2 | does not have a value
            draft-07 | 'format':'date' | '2026-02-28' | '2026-02-30' | does not match
            draft-07 | 'pattern':'^\\\\u0061\\\\d$' | 'a1' | 'b1' | does not match
            draft-07 | 'if':{'type':'string'},'then':{'minLength':2} | 1 | 'a' | must be at least
            draft-07 | 'oneOf':[{'type':'null'},{'type':'array','items':{'$ref':'#'}}] | [[null]] | [[1]] | field [0][0]:
            draft-07 | 'id':'urn:a','items':{'id':'urn:b','type':'integer'} | [1] | ['a'] | field [0]:
            draft/2020-12 | 'id':'urn:a','items':{'type':'integer'} | [1] | ['a'] | field [0]:
            draft-04 | 'items':{'$ref':'#n'},'definitions':{'a':{'id':'#n','type':'integer'}} | [1] | ['a'] | field [0]:
            draft-04 | 'minimum':1,'exclusiveMinimum':true | 2 | 1 | must have
            draft/2019-09 | 'unevaluatedProperties':false,'allOf':[{'properties':{'a':true}}] | {'a':1} | {'b':1} | field b:
            draft/2020-12 | 'prefixItems':[{'$ref':'#/$defs/a'}],'$defs':{'a':{'type':'integer'}} | [1,'a'] | ['a'] | field [0]:
            """)
    void shouldValidateWhenEncoding(String draft, String keywords, String good, String bad, String message)
            throws SchemaException {
        Schema schema = jsonSchema("{'$schema':'https://json-schema.org/" + draft + "/schema'," + keywords + "}");

        assertThat(decode(schema, encode(schema, good))).isEqualTo(good);
        assertThatThrownBy(() -> encode(schema, bad)).hasMessageStartingWith(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'required':'id'} | not a usable JSON Schema: field required
            {'pattern':'(?=a)'} | RE2
            {'allOf':[{'$ref':'#/x'}],'x':{'pattern':'(?=a)'}} | RE2
            {'$ref':'#/definitions/none'} | cannot be resolved
            {'$schema':'urn:mine'} | not a known draft
            """)
    void shouldDecodeWithASchemaThatCannotValidate(String text, String message) throws SchemaException {
        Schema schema = jsonSchema(text);

        assertThat(decode(schema, "31")).isEqualTo("1");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> encode(schema, "1")).hasMessageContaining(message);
        }
        assertThatThrownBy(() -> decode(schema, "22ff22")).hasMessageContaining("UTF-8");
    }

    @ParameterizedTest
    @CsvSource({"title,T", "$id,https://example.invalid/s/a.json", "$id,order.json", "$id,urn:shop:order"})
    void shouldResolveReferences(String key, String id) throws SchemaException {
        SchemaText middle = text("sub/b.json", "{'items':{'$ref':'c.json#/definitions/n'},'default':{'$ref':'x'}}");
        Schema schema = jsonSchema(
                "{'" + key + "':'" + id + "','items':{'$ref':'sub/b.json'}}",
                text("c.json", "false"),
                text("sub/c.json", "{'definitions':{'n':{'type':'integer'}}}"),
                middle);

        assertThat(JsonSchema.references(middle)).containsExactly("sub/c.json");
        assertThat(decode(schema, encode(schema, "[[1]]"))).isEqualTo("[[1]]");
        assertThatThrownBy(() -> encode(schema, "[['a']]")).hasMessageStartingWith("field [0][0]: string found");
    }

    @Test
    void shouldAllowALargeSchemaAndValue() throws SchemaException {
        String properties = IntStream.range(0, 1_000)
                .mapToObj(i -> "'p" + i + "':{'oneOf':[{'type':'null'},{'type':'string','pattern':'^[a-z]{1,255}$'}]}")
                .collect(Collectors.joining(","));
        Schema schema = jsonSchema("{'$schema':'https://json-schema.org/draft/2020-12/schema','items':"
                + "{'required':['n'],'properties':{'n':{'type':'integer'}}},'properties':{" + properties + "}}");

        assertThat(encode(schema, "{'p7':'abc'}")).isNotEmpty();
        assertThat(encode(schema, "[" + "{'n':1},".repeat(50_000) + "{'n':2}]")).isNotEmpty();
    }

    @Test
    void shouldOpenNothingForAReference(@TempDir Path directory) throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            String url = "http://localhost:" + server.socket().getLocalPort() + "/b.json";
            String file =
                    Files.writeString(directory.resolve("b.json"), "{}").toUri().toString();

            for (String target : List.of(url, file, "classpath:draft-07/schema")) {
                assertThatThrownBy(() -> encode(jsonSchema("{'$ref':'" + target + "'}"), "{}"))
                        .hasMessageContaining("names none of the schema's references");
                assertThatThrownBy(() -> encode(jsonSchema("{'$schema':'" + target + "'}"), "{}"))
                        .hasMessageContaining("not a known draft");
            }
            assertThat(server.accept()).isNull();
        }
    }

    @Test
    void shouldNotBlameTheInputForAnExceptionOfOurOwn() throws SchemaException {
        Schema schema = jsonSchema("{'type':'integer'}");
        RuntimeException bug = new IllegalArgumentException("a bug");
        Number failing = new AtomicLong() {
            private static final long serialVersionUID = 1L;

            @Override
            public String toString() {
                throw bug;
            }
        };

        assertThatThrownBy(() -> schema.encode(new JsonPrimitive(failing)))
                .isInstanceOf(IllegalStateException.class)
                .hasCause(bug);
    }
}
