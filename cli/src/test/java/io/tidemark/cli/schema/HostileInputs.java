package io.tidemark.cli.schema;

import static io.tidemark.cli.schema.Samples.avro;
import static io.tidemark.cli.schema.Samples.avroRecord;
import static io.tidemark.cli.schema.Samples.decode;
import static io.tidemark.cli.schema.Samples.encode;
import static io.tidemark.cli.schema.Samples.json;
import static io.tidemark.cli.schema.Samples.jsonSchema;
import static io.tidemark.cli.schema.Samples.proto;
import static io.tidemark.cli.schema.Samples.protoFile;
import static io.tidemark.cli.schema.Samples.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.StructProto;
import io.tidemark.cli.schema.protobuf.ProtoFile;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The program of {@link HostileInputTest}. It measures its thread's CPU time, which other processes hardly change. */
final class HostileInputs {
    private static final int DAMAGED_RECORDS = 500;
    private static final int DAMAGED_SCHEMAS = 30;
    private static final String LONG_NAME = "n".repeat(450);
    private static final String ZIGZAG_2_GB = "feffffff0f";
    private static final String ZIGZAG_200_000 = "80b518";

    private final List<String> failures = new ArrayList<>();
    private final Random random;

    private interface Attempt {
        void run() throws SchemaException;
    }

    private interface Format {
        Schema parse(String text) throws SchemaException;
    }

    private HostileInputs(long seed) {
        random = new Random(seed);
    }

    public static void main(String[] args) throws SchemaException {
        HostileInputs inputs = new HostileInputs(Long.parseLong(args[0]));
        inputs.damagedInputs();
        inputs.avroRecords();
        inputs.avroSchemas();
        inputs.protobufRecords();
        inputs.protobufSchemas();
        inputs.jsonValues();
        inputs.jsonSchemas();
        assertThat(inputs.failures).isEmpty();
    }

    private void damagedInputs() throws SchemaException {
        String value =
                "{'s':'text','n':12.5,'t':'2026-01-02T03:04:05Z','m':{'k':[1,'a']},'r':[{'s':'é','m':{},'r':[]}]}";
        damage(Samples::avro, value, avroRecord("R", """
                {'name':'s','type':'string'}, {'name':'n','type':['null','float'],'default':null},
                {'name':'t','type':{'type':'long','logicalType':'timestamp-micros'},'default':0},
                {'name':'m','type':{'type':'map','values':{'type':'array','items':['int','bytes','boolean']}}},
                {'name':'r','type':{'type':'array','items':'R'}}"""));
        damage(
                Samples::proto,
                value,
                "string s=1; oneof o {float n=2;} Timestamp t=3; map<string,Value> m=4; repeated M r=5;");
        damage(Samples::jsonSchema, value, "{'properties':{'s':{'pattern':'.*'},'r':{'items':{'$ref':'#'}}}}");
        byte[] descriptor = StructProto.getDescriptor().toProto().toByteArray();
        for (int i = 0; i < DAMAGED_RECORDS; i++) {
            String text = Base64.getEncoder().encodeToString(damaged(descriptor));
            outcome(text, () -> {
                Schema schema = protoFile(text).message(List.of(0));
                encode(schema, decode(schema, "0a0b0a0161120632040a020800"));
            });
        }
    }

    /** These formats have no checksum, so damage may give another valid value. That one must encode again. */
    private void damage(Format format, String value, String text) throws SchemaException {
        Schema schema = format.parse(text);
        byte[] intact = schema.encode(json(value));
        for (int i = 0; i < DAMAGED_RECORDS; i++) {
            byte[] bytes = damaged(intact);
            String name = HexFormat.of().formatHex(bytes);
            outcome(name, () -> {
                String read = schema.decode(ByteBuffer.wrap(bytes)).toString();
                String refusal = outcome(name, () -> {
                    byte[] again = schema.encode(StrictJson.parse(read));
                    assertThat(schema.decode(ByteBuffer.wrap(again))).as(name).hasToString(read);
                });
                assertThat(refusal).as(name).isEmpty();
            });
        }
        for (int i = 0; i < DAMAGED_SCHEMAS; i++) {
            String changed = new String(damaged(text.getBytes(UTF_8)), UTF_8);
            outcome(changed, () -> format.parse(changed).decode(ByteBuffer.wrap(intact)));
            outcome(changed, () -> encode(format.parse(changed), value));
        }
    }

    private byte[] damaged(byte[] intact) {
        byte[] bytes = intact.clone();
        int at = random.nextInt(bytes.length);
        switch (random.nextInt(4)) {
            case 0 -> bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(Byte.SIZE)));
            case 1 -> bytes[at] = bytes[random.nextInt(bytes.length)];
            case 2 -> Arrays.fill(bytes, at, Math.min(at + 4, bytes.length), (byte) -1);
            default -> bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length + 4));
        }
        return bytes;
    }

    private void avroRecords() {
        refused("string of 2 GB", "claims", () -> decode(avro("'string'"), ZIGZAG_2_GB));
        refused("fixed of 2 GB", "claims", () -> decode(avro("{'type':'fixed','name':'F','size':2000000000}"), ""));
        refused("billions of nulls", "items", () -> decode(arrayOf("'null'"), ZIGZAG_2_GB));
        refused("empty records", "items", () -> decode(arrayOf(avroRecord("R", "")), ZIGZAG_200_000.repeat(10_000)));
        refused("record in itself", "deeper", () -> decode(avro(avroRecord("R", "{'name':'r','type':'R'}")), ""));
        String named = avroRecord("R", "{'name':'" + LONG_NAME + "','type':'null'}");
        refused("repeated name", "larger", () -> decode(arrayOf(named), ZIGZAG_200_000));
        String wide = "[" + many(10_000, ",", i -> avroRecord("R" + i, "")) + "]";
        refused("wide union", "steps", () -> decode(arrayOf(wide), ZIGZAG_200_000 + "00".repeat(200_000)));
        String decimal = "{'type':'bytes','logicalType':'decimal','precision':2000000000,'scale':";
        refused("long decimal", "digits", () -> decode(avro(decimal + "0}"), ZIGZAG_200_000 + "7f".repeat(200_000)));
        refused("huge scale, read", "digits", () -> decode(avro(decimal + "2000000000}"), "0201"));
        refused("huge scale, written", "digits", () -> encode(avro(decimal + "2000000000}"), "1"));
        refused(
                "many scales",
                "steps",
                () -> decode(arrayOf(decimal + "390}"), ZIGZAG_200_000 + "0201".repeat(200_000)));
    }

    private void avroSchemas() {
        refused("nested arrays", "deeper", () -> avro("{'type':'array','items':".repeat(50_000)));
        refused("name of itself", "Undefined", () -> avro("'A'", text("A", "'A'")));
        refused("long namespace", "longer", () -> avro(avroRecord("n".repeat(1_000_000) + ".R", "")));
        refused("default in itself", "deeper", () -> encode(avro(avroRecord("R", defaulted("a", "R"))), "{}"));
        String doubling =
                many(40, ",", i -> avroRecord("R" + (i + 1), defaulted("a", "R" + i) + "," + defaulted("b", "R" + i)));
        SchemaText types = text("types", "[" + avroRecord("R0", "") + "," + doubling + "]");
        refused("doubling defaults", "items", () -> encode(avro("'R40'", types), "{}"));
        refused("doubling records", "items", () -> decode(avro("'R40'", types), ""));
        String chain = many(10_000, ",", i -> avroRecord("R" + i, defaulted("a", "R" + ((i + 1) % 10_000))));
        refused("ring of types", "deep", () -> decode(avro("[" + chain + "]"), "00"));
    }

    private void protobufRecords() {
        refused("bytes of 2 GB", "too early", () -> decode(proto("bytes f=1;"), "0affffffff07"));
        refused("nested groups", "not Protobuf", () -> decode(proto(""), "0b".repeat(1_000_000)));
        refused("nested messages", "deeper", () -> {
            ByteString bytes = ByteString.copyFromUtf8("x");
            for (int i = 0; i < 2_000; i++) {
                bytes = BytesValue.of(bytes).toByteString();
            }
            proto("M m=1;").decode(bytes.asReadOnlyByteBuffer());
        });
        String items = "0a00".repeat(200_000);
        refused("empty messages", "steps", () -> decode(proto("repeated M m=1;"), items.repeat(3)));
        refused("unknown fields", "steps", () -> decode(proto(""), items.repeat(3)));
        refused("repeated field name", "larger", () -> decode(proto("repeated M " + LONG_NAME + "=1;"), items));
        String wide = "repeated M m=1;" + many(5_000, "", i -> "bool f" + i + "=" + (i + 2) + ";");
        refused("shown defaults", "items", () -> decode(proto(wide), items));
        refused("absent fields", "steps", () -> decode(proto(wide.replace("bool", "M")), items));
        refused("omitted fields", "steps", () -> encode(proto(wide), "{'m':[" + "{},".repeat(100_000) + "{}]}"));
        refused("quoted exponent", "digits", () -> encode(proto("int64 f=1;"), "{'f':'1e999999999'}"));
    }

    private void protobufSchemas() {
        refused("nested declarations", "deeper", () -> protoFile("message M {".repeat(100_000)));
        refused("nested maps", "deeper", () -> proto("map<a,".repeat(100_000)));
        refused("long option", "line 1", () -> protoFile("option " + "(a).".repeat(200_000)));
        refused("many comments", "line 500001", () -> protoFile("//c\n".repeat(500_000) + "?"));
        refused("long package", "longer", () -> protoFile("package " + "a.".repeat(500_000) + "a;"));
        refused("import of itself", "itself", () -> protoFile("import 'b';", text("b", "import 'b';")));
        refused(
                "many files",
                "more than",
                () -> ProtoFile.ofDescriptorSet("\n\0".repeat(1_000_000).getBytes(UTF_8)));
    }

    private void jsonValues() {
        refused("nested JSON", "deeper", () -> json("[".repeat(1_000_000)));
        refused("empty objects", "items", () -> json("[" + "{},".repeat(2_000_000)));
        refused("long number", "length", () -> json("1".repeat(2_000_000)));
        refused("huge exponent", "digits", () -> json("1e999999999"));
        String colliding = many(30_000, ",", i -> "'" + Integer.toBinaryString(i | 0x8000) + "'")
                .replace("0", "Aa")
                .replace("1", "BB");
        refused("equal hashes", "steps", () -> encode(jsonSchema("{'uniqueItems':true}"), "[" + colliding + "]"));
    }

    private void jsonSchemas() {
        String letters = "'" + "a".repeat(100_000) + "!'";
        refused("$ref to itself", "itself", () -> encode(jsonSchema("{'$ref':'#'}"), "1"));
        refused("backtracking", "does not match", () -> encode(jsonSchema("{'pattern':'^(a+)+$'}"), letters));
        refused("wide pattern", "steps", () -> encode(jsonSchema("{'pattern':'a{1000}b'}"), letters));
        refused("expanding pattern", "complex", () -> encode(jsonSchema("{'pattern':'((a{999}){999}){999}'}"), "''"));
        refused("doubling successes", "steps", () -> encode(doubling("allOf", "true", ""), "1"));
        refused("doubling failures", "steps", () -> encode(doubling("anyOf", "false", ""), "1"));
        refused("doubling patterns", "steps", () -> encode(doubling("allOf", "{'pattern':'(a|aa)*!'}", ""), letters));
        refused("doubling formats", "steps", () -> encode(doubling("allOf", "{'format':'uri'}", ""), letters));
        refused("doubling bad dates", "steps", () -> encode(doubling("allOf", "{'format':'date'}", ""), "'x'"));
        String object = "{" + many(1_000, ",", i -> "'k" + i + "':1") + "}";
        refused("doubling properties", "steps", () -> encode(doubling("allOf", "{'propertyNames':{}}", ""), object));
        String key = "'" + "k".repeat(40_000) + "'";
        refused(
                "doubling names",
                "steps",
                () -> encode(doubling("allOf", "{'required':[" + key + "]}", ""), "{" + key + ":1}"));
        String unevaluated = "'unevaluatedProperties':false,";
        refused(
                "doubling annotations",
                "steps",
                () -> encode(doubling("allOf", "{'properties':{}}", unevaluated), "{}"));
    }

    private static Schema doubling(String keyword, String leaf, String more) throws SchemaException {
        String levels = many(
                40,
                ",",
                i -> "'d%d':{'%s':[{'$ref':'#/$defs/d%d'},{'$ref':'#/$defs/d%d'}]}".formatted(i + 1, keyword, i, i));
        return jsonSchema("{'$schema':'https://json-schema.org/draft/2020-12/schema'," + more
                + "'$ref':'#/$defs/d40','$defs':{'d0':" + leaf + "," + levels + "}}");
    }

    private static Schema arrayOf(String type) throws SchemaException {
        return avro("{'type':'array','items':" + type + "}");
    }

    private static String defaulted(String name, String type) {
        return "{'name':'" + name + "','type':'" + type + "','default':{}}";
    }

    private static String many(int count, String separator, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(separator));
    }

    private void refused(String name, String reason, Attempt attempt) {
        long start = cpuMillis();
        String refusal = outcome(name, attempt);
        System.out.println(name + ": " + (cpuMillis() - start) + " ms");
        if (!refusal.contains(reason)) {
            failures.add(name + " gave \"" + refusal + "\"");
        }
    }

    /** The reason of the refusal, or empty. Any other exception ends the program. */
    private String outcome(String name, Attempt attempt) {
        long start = cpuMillis();
        try {
            attempt.run();
            return "";
        } catch (SchemaException e) {
            return String.valueOf(e.getMessage());
        } finally {
            if (cpuMillis() - start >= 1_000) {
                failures.add(name + " took a second or more");
            }
        }
    }

    private static long cpuMillis() {
        return TimeUnit.NANOSECONDS.toMillis(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
    }
}
