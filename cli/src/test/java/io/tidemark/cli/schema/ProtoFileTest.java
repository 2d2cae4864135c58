package io.tidemark.cli.schema;

import static io.tidemark.cli.schema.Samples.decode;
import static io.tidemark.cli.schema.Samples.encode;
import static io.tidemark.cli.schema.Samples.proto;
import static io.tidemark.cli.schema.Samples.protoFile;
import static io.tidemark.cli.schema.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.util.JsonFormat;
import io.tidemark.cli.schema.protobuf.ProtoFile;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProtoFileTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            int32 a_b=1; string s=2; repeated M r=3; M m=4; optional bool o=5; | {'a_b':0,'s':'','r':[]} | ``
            optional int32 f=1; oneof o {bool a=2; M b=3;} | {'f':0,'a':false} | 08001000
            bool f=010; bool g=0x9; | {'f':true,'g':true} | 40014801
            uint64 f=1; | {'f':'18446744073709551615'} | 08ffffffffffffffffff01
            sint32 f=1; fixed32 g=2; | {'f':-1,'g':4294967295} | 080115ffffffff
            float f=1; float g=2; | {'f':'NaN','g':-0.0} | 0d0000c07f1500000080
            enum E {A=0;} repeated E f=1; | {'f':['A',7]} | 0a020007
            enum E {A=0;} repeated E f=1 [packed=true]; | {'f':['A']} | 0a0100
            repeated int32 f=1 [packed=false]; | {'f':[1,2]} | 08010802
            map<bool, bytes> f=1; | {'f':{'true':'/w=='}} | 0a0508011201ff
            M f=1; | {'f':{'@unknown':'EAE='}} | 0a021001
            Timestamp f=1; | {'f':'1970-01-01T00:00:01Z'} | 0a020801
            Timestamp f=1; | {'f':{'seconds':'4398046511104','nanos':0}} | 0a080880808080808001
            Duration f=1; | {'f':'1.000000002s'} | 0a0408011002
            FieldMask f=1; | {'f':'aB'} | 0a050a03615f62
            FieldMask f=1; | {'f':{'paths':['aB']}} | 0a040a026142
            Int64Value f=1; | {'f':'0'} | 0a00
            Struct f=1; | {'f':{'a':[null]}} | 0a0d0a0b0a0161120632040a020800
            Any f=1; | {'f':{'@type':'/x','@unknown':'EAE='}} | 0a080a022f7812021001
            Any f=1; | {'f':{'@type':'/google.protobuf.M','f':{}}} | 0a180a122f676f6f676c652e70726f746f6275662e4d12020a00
            """)
    void shouldConvertBothWays(String fields, String value, String hex) throws SchemaException {
        assertThat(decode(proto(fields), hex)).isEqualTo(value);
        assertThat(encode(proto(fields), value)).isEqualTo(hex);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            repeated M m=1; | {'m':[{},{'x':1}]} | m[1].x: google.protobuf.M has no such field
            uint32 f=1; | {'f':-1} | f: expected an unsigned integer
            string f=1; | {'f':1} | f: expected a string
            int32 f=1; | {'f':[1]} | f: expected an integer
            int32 a_b=1; | {'a_b':1,'aB':2} | a_b: is also given as aB
            oneof o {bool a=1; bool b=2;} | {'a':false,'b':true} | b: the oneof o already has a
            map<int32,bool> f=1; | {'f':{'1':true,'1e0':true}} | f.1e0: occurs twice
            Timestamp f=1; | {'f':'2026-02-30T00:00:00Z'} | f: expected a timestamp
            Any f=1; | {'f':{'@type':'/x','a':1}} | f.@type: the schema has no message
            int32 f=2; | {'@unknown':'EAE='} | @unknown: holds a field
            """)
    void shouldRefuseValues(String fields, String value, String message) {
        assertThatThrownBy(() -> encode(proto(fields), value)).hasMessageStartingWith("field " + message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            string f=1; | 0a01ff | field f: the text is not valid UTF-8
            string f=1; | 0801 | field f: was not written as string
            int32 f=1; | 088080808010 | field f: 4294967296 has more than 32 bits
            M f=1; | 0a020a05 | field f.f: the bytes are not Protobuf
            int32 f=1; | 080100 | the bytes are not Protobuf
            map<int32,int32> f=1; | 0a021801 | field f.0: has unknown fields
            """)
    void shouldRefuseBytes(String fields, String hex, String message) {
        assertThatThrownBy(() -> decode(proto(fields), hex)).hasMessageStartingWith(message);
    }

    @Test
    void shouldMergeRepeatedOccurrences() throws SchemaException {
        Schema schema = proto("M m=1; repeated int32 r=2; oneof o {int32 a=3; int32 b=4;}");
        assertThat(decode(schema, "0a04100120010a051201021805")).isEqualTo("{'m':{'r':[1,2],'a':5},'r':[]}");
    }

    @Test
    void shouldConvertProto2() throws SchemaException {
        Schema schema = protoFile("""
                message M { required int32 a=1; repeated group G=2 { optional int32 b=3 [default=7]; } // it's {
                  extensions 100 to max; }""").message("M");

        assertThat(encode(schema, "{'a':0,'g':[{'b':7},{}]}")).isEqualTo("0800131807141314");
        assertThat(decode(schema, "0800131807141314")).isEqualTo("{'a':0,'g':[{'b':7},{}]}");
        assertThatThrownBy(() -> encode(schema, "{}")).hasMessage("field a: is required, but missing");
    }

    @Test
    void shouldCountTheMessagesThatTheTextDeclares() throws SchemaException {
        ProtoFile file = protoFile("""
                syntax='proto3'; package p; enum E {X=0;}
                message A { map<string,int32> m=1; message In {} }
                message B { repeated MEntry m=1;
                  message MEntry { option map_entry=true; string key=1; int32 value=2; } message In {} }""");

        assertThat(file.messageNames()).containsExactly("p.A", "p.A.In", "p.B", "p.B.In");
        assertThat(file.indexesOf("A.In")).containsExactly(0, 0);
        assertThat(file.indexesOf("B.In")).containsExactly(1, 1);
        assertThat(file.message(List.of(1, 1)).name()).isEqualTo("p.B.In");
        assertThat(file.message(List.of(1, 0)).name()).isEqualTo("p.B.In");
        assertThat(decode(file.message("B"), "0a00")).isEqualTo("{'m':{'':0}}");
        assertThat(file.message(List.of(0, 1)).name()).isEqualTo("p.A.In");
        assertThatThrownBy(() -> file.message(List.of(0, 2))).hasMessageContaining("no message");
        assertThatThrownBy(() -> file.message("In")).hasMessageContaining("several");
    }

    @Test
    void shouldResolveImports() throws SchemaException {
        String main = """
                syntax='proto3'; import 'b.proto'; import 'confluent/meta.proto'; import 'confluent/type/decimal.proto';
                message M { google.type.Date d=1;
                  confluent.type.Decimal n=2 [(confluent.field_meta) = { params: [{key: 'scale', value: '2'}] }]; }""";
        SchemaText other = text("b.proto", "import public 'google/type/date.proto'; import 'google/type/color.proto';");

        assertThat(ProtoFile.imports(text("", main))).containsExactly("b.proto");
        assertThat(decode(protoFile(main, other).message("M"), "0a00")).isEqualTo("{'d':{'year':0,'month':0,'day':0}}");
        assertThatThrownBy(() -> protoFile(main)).hasMessage("the import b.proto is missing");
    }

    @Test
    void shouldReadDescriptorsAndAgreeWithProtobufsOwnJson() throws Exception {
        FileDescriptorProto file = DescriptorProtos.getDescriptor().toProto().toBuilder()
                .setName("copy.proto")
                .build();
        JsonElement expected = StrictJson.parse(JsonFormat.printer()
                .preservingProtoFieldNames()
                .alwaysPrintFieldsWithNoPresence()
                .print(file));

        for (ProtoFile parsed : List.of(
                protoFile(Base64.getEncoder().encodeToString(file.toByteArray())),
                ProtoFile.ofDescriptorSet(
                        FileDescriptorSet.newBuilder().addFile(file).build().toByteArray()))) {
            Schema schema = parsed.message("FileDescriptorProto");
            assertThat(schema.decode(ByteBuffer.wrap(file.toByteArray()))).isEqualTo(expected);
            assertThat(schema.encode(StrictJson.parse(JsonFormat.printer().print(file))))
                    .isEqualTo(file.toByteArray());
        }
    }

    @Test
    void shouldNameTheLineOfASyntaxError() {
        assertThatThrownBy(() -> protoFile("/*\n*/ message M {\noptional int32 a 1; }"))
                .hasMessageStartingWith("a.proto, line 3,");
        assertThatThrownBy(() -> protoFile("edition = '2023';")).hasMessageContaining("edition");
    }

    /** MAP is a map field, and ENTRY its type as a descriptor has it. A question mark is a refusal. */
    @ParameterizedTest
    @CsvSource({
        "A B MAP, AB??, 01",
        "A MAP B, ABB?, 01",
        "MAP A B, A?B?, 0?",
        "MAP MAP A B, A??B, 0?",
        "ENTRY A B, A?B?, ?2",
        "ENTRY ENTRY A B, ABAB, 23"
    })
    void shouldNotTakeANestedMessageForItsSibling(String members, String read, String written) throws SchemaException {
        ProtoFile file = withMembers(members.split(" ", -1));

        for (int i = 0; i < read.length(); i++) {
            List<Integer> indexes = List.of(0, i);
            if (read.charAt(i) == '?') {
                assertThatThrownBy(() -> file.message(indexes)).isInstanceOf(SchemaException.class);
            } else {
                assertThat(file.message(indexes).name()).isEqualTo("M." + read.charAt(i));
            }
        }
        for (int i = 0; i < written.length(); i++) {
            String name = List.of("A", "B").get(i);
            if (written.charAt(i) == '?') {
                assertThatThrownBy(() -> file.indexesOf(name)).hasMessageContaining("M.A or M.B");
            } else {
                assertThat(file.indexesOf(name)).containsExactly(0, written.charAt(i) - '0');
            }
        }
    }

    private static ProtoFile withMembers(String... members) throws SchemaException {
        StringBuilder text = new StringBuilder("syntax='proto3'; message M {");
        for (int i = 0; i < members.length; i++) {
            String member = switch (members[i]) {
                case "MAP" -> "map<bool,bool> m#=#;";
                case "ENTRY" -> "message M#Entry { option map_entry=true; bool key=1; bool value=2; }";
                default -> "message " + members[i] + " {}";
            };
            text.append(member.replace("#", Integer.toString(i + 1)));
        }
        return protoFile(text + "}");
    }
}
