package io.tidemark.cli.schema;

import static io.tidemark.cli.schema.Samples.avro;
import static io.tidemark.cli.schema.Samples.avroRecord;
import static io.tidemark.cli.schema.Samples.decode;
import static io.tidemark.cli.schema.Samples.encode;
import static io.tidemark.cli.schema.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AvroSchemaTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'long' | 9223372036854775807 | feffffffffffffffff01
            'float' | 0.1 | cdcccc3d
            'float' | 'NaN' | 0000c07f
            'double' | -0.0 | 0000000000000080
            'bytes' | 'aÿ' | 0461ff
            {'type':'string','java-class':'java.io.File'} | 'a//' | 06612f2f
            ['null','string','int'] | 'a' | 020261
            ['int','long'] | {'long':1} | 0202
            ['float','string'] | {'string':'NaN'} | 02064e614e
            ['string',{'type':'enum','name':'a.E','symbols':['X']}] | {'a.E':'X'} | 0200
            ['int',{'type':'map','values':'int'}] | {'map':{'int':1}} | 020206696e740200
            [{'type':'record','name':'A','fields':[]},{'type':'map','values':'A'}] | {'A':{}} | 00
            ['null',{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}] | 40.50 | 02040fd2
            {'type':'fixed','name':'F','size':4,'logicalType':'decimal','precision':9,'scale':8} | -0.00000001 | ffffffff
            {'type':'fixed','name':'F','size':16,'logicalType':'uuid'} | '00010203-0405-0607-0809-0a0b0c0d0e0f' | 000102030405060708090a0b0c0d0e0f
            {'type':'int','logicalType':'date'} | '1969-12-31' | 01
            {'type':'int','logicalType':'time-millis'} | '00:00:00.001' | 02
            {'type':'long','logicalType':'time-micros'} | -1 | 01
            {'type':'long','logicalType':'timestamp-micros'} | '1969-12-31T23:59:59.999999Z' | 01
            {'type':'long','logicalType':'timestamp-millis'} | '-292275055-05-16T16:47:04.192Z' | ffffffffffffffffff01
            {'type':'long','logicalType':'local-timestamp-nanos'} | '1970-01-01T00:00:00.000000001' | 02
            {'type':'int','logicalType':'uuid'} | 1 | 02
            """)
    void shouldConvertBothWays(String type, String value, String hex) throws SchemaException {
        assertThat(decode(avro(type), hex)).isEqualTo(value);
        assertThat(encode(avro(type), value)).isEqualTo(hex);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ['null','string'] | {'f':{'string':'a'}} | 020261
            ['null',{'type':'int','logicalType':'date'}] | {'f':{'int':1}} | 0202
            {'type':'long','logicalType':'timestamp-millis'} | {'f':'1970-01-01T01:00:00+01:00'} | 00
            ['long','int'],'default':1 | {} | 0002
            ['string','null'],'default':null | {} | 02
            'float','default':'NaN' | {} | 0000c07f
            {'type':'bytes','logicalType':'decimal','precision':4},'default':'\\u0000' | {} | 0200
            'int','default':'invalid' | {'f':1.0} | 02
            """)
    void shouldAcceptOtherFormsAndDefaults(String type, String value, String hex) throws SchemaException {
        assertThat(encode(withField(type), value)).isEqualTo(hex);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'int' | {'f':2147483648} | f: expected an integer of 32 bits
            'long' | {'f':1.5} | f: expected an integer
            'int' | {'g':1} | g: R has no such field
            ['null','int'] | {} | f: is missing
            'int','default':null | {} | f: expected an integer of 32 bits, found null (in the schema's default)
            'float' | {'f':16777217} | f: a float cannot hold
            'float' | {'f':1e-60} | f: a float cannot hold
            'bytes' | {'f':'€'} | f: expected bytes
            ['int','long'] | {'f':1} | f: could be int or long
            {'type':'array','items':['null','R']} | {'f':[null,{'f':1}]} | f[1].f: expected an array
            {'type':'string','logicalType':'uuid'} | {'f':'1-1-1-1-1'} | f: expected a UUID
            {'type':'int','logicalType':'date'} | {'f':'2026-02-30'} | f: expected a date
            {'type':'int','logicalType':'time-millis'} | {'f':'01:00:00.0001'} | f: "01:00:00.0001" is more precise
            {'type':'bytes','logicalType':'decimal','precision':3,'scale':1} | {'f':1.25} | f: expected at most 1 digits after
            {'type':'bytes','logicalType':'decimal','precision':3,'scale':1} | {'f':100} | f: expected at most 2 digits before
            {'type':'bytes','logicalType':'decimal','precision':3,'scale':1} | {'f':'1'} | f: expected a decimal number without quotes
            """)
    void shouldRefuseValues(String type, String value, String message) {
        assertThatThrownBy(() -> encode(withField(type), value)).hasMessageStartingWith("field " + message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'int' | 0200 | bytes are left after the value: 1
            'int' | 8080808010 | field f: 2147483648 is not an int
            'double' | 00 | field f: the bytes end too early
            'boolean' | 02 | field f: 2 is not a boolean
            'string' | 02ff | field f: the text is not valid UTF-8
            ['null','int'] | 04 | field f: 2 is not a branch of the union
            {'type':'map','values':'null'} | 040261026100 | field f.a: occurs twice
            """)
    void shouldRefuseBytes(String type, String hex, String message) {
        assertThatThrownBy(() -> decode(withField(type), hex)).hasMessage(message);
    }

    @Test
    void shouldReadSeveralBlocks() throws SchemaException {
        assertThat(decode(avro("{'type':'array','items':'int'}"), "03040204020600"))
                .isEqualTo("[1,2,3]");
    }

    @Test
    void shouldResolveReferences() throws SchemaException {
        SchemaText inner = text("a-b.In", "/* licence */" + avroRecord("a-b.In", "{'name':'<b>','type':'int'}"));
        SchemaText outer = text("a-b.Out", avroRecord("a-b.Out", "{'name':'in','type':'In'}"));

        assertThat(decode(avro("['a-b.In','a-b.Out']", inner, outer), "0202"))
                .isEqualTo("{'a-b.Out':{'in':{'<b>':1}}}");
        assertThat(avro("'a-b.In'", inner).name()).isEqualTo("a-b.In");
        assertThatThrownBy(() -> avro(outer.text())).hasMessageContaining("a-b.In");
    }

    @Test
    void shouldNameTheLineOfASyntaxError() {
        assertThatThrownBy(() -> avro("{\n'type' 'int'}")).hasMessageStartingWith("a.avsc, line 2,");
    }

    private static Schema withField(String type) throws SchemaException {
        return avro(avroRecord("R", "{'name':'f','type':" + type + "}"));
    }

    @Test
    void shouldBlameTheSchemaForAnInvalidDecimal() throws SchemaException {
        Schema schema = avro("{'type':'bytes','logicalType':'decimal','precision':'9','scale':2}");

        assertThatThrownBy(() -> encode(schema, "1.5")).hasMessageContaining("no valid precision");
    }
}
