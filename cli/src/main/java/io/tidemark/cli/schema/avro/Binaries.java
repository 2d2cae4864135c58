package io.tidemark.cli.schema.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** The JSON of {@code bytes} and {@code fixed}: a decimal, a UUID, or one character for each byte as in Avro's own JSON. */
final class Binaries {
    private Binaries() {}

    static JsonElement toJson(Schema type, byte[] bytes, Walk walk) throws SchemaException {
        walk.addSize(bytes.length);
        if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            if (bytes.length > Limits.MAX_DIGITS || decimal.getScale() > Limits.MAX_DIGITS) {
                throw Scalars.tooManyDigits(walk);
            }
            // Some writers give zero no bytes.
            BigInteger unscaled = bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes);
            walk.addSteps(4L * decimal.getScale());
            return Scalars.ofNumber(new BigDecimal(unscaled, decimal.getScale()).toPlainString(), walk);
        }
        if (Logical.of(type) == Logical.UUID) {
            ByteBuffer halves = ByteBuffer.wrap(bytes);
            return new JsonPrimitive(new UUID(halves.getLong(), halves.getLong()).toString());
        }
        return new JsonPrimitive(new String(bytes, ISO_8859_1));
    }

    static byte[] toBytes(Schema type, JsonElement value, Walk walk) throws SchemaException {
        if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            byte[] bytes = unscaled(decimal, value, walk).toByteArray();
            return type.getType() == Schema.Type.FIXED ? signExtended(bytes, type.getFixedSize(), walk) : bytes;
        }
        if (Scalars.isNumber(value) && "decimal".equals(type.getProp("logicalType"))) {
            // To ask for a string would make the user quote the number, whose characters would then be the bytes.
            throw walk.refuse("the schema's decimal has no valid precision and scale, so it takes no number");
        }
        return Logical.of(type) == Logical.UUID
                ? HexFormat.of().parseHex(uuid(value, walk).replace("-", ""))
                : plain(value, walk);
    }

    static byte[] plain(JsonElement value, Walk walk) throws SchemaException {
        String text = Scalars.string(value, walk);
        if (text.chars().anyMatch(c -> c > 0xff)) {
            throw walk.expected("bytes, as characters up to U+00FF", value);
        }
        return text.getBytes(ISO_8859_1);
    }

    static String uuid(JsonElement value, Walk walk) throws SchemaException {
        String text = Scalars.string(value, walk);
        if (!Scalars.isUuid(text)) {
            throw walk.expected("a UUID", value);
        }
        return text;
    }

    private static BigInteger unscaled(LogicalTypes.Decimal type, JsonElement value, Walk walk) throws SchemaException {
        // In Avro's own JSON the string "12" means two bytes, so a string has two readings.
        if (!Scalars.isNumber(value)) {
            throw walk.expected("a decimal number without quotes", value);
        }
        if (type.getScale() > Limits.MAX_DIGITS) {
            throw Scalars.tooManyDigits(walk);
        }
        try {
            BigDecimal number = Scalars.decimal(value.getAsString(), walk).setScale(type.getScale());
            walk.addSteps(number.precision());
            if (number.precision() > type.getPrecision()) {
                throw walk.expected(
                        "at most " + (type.getPrecision() - type.getScale()) + " digits before the point", value);
            }
            return number.unscaledValue();
        } catch (ArithmeticException e) {
            throw walk.expected("at most " + type.getScale() + " digits after the point", value);
        }
    }

    private static byte[] signExtended(byte[] bytes, int size, Walk walk) throws SchemaException {
        walk.addSize(size);
        byte[] extended = new byte[Math.max(size, bytes.length)];
        Arrays.fill(extended, (byte) (bytes[0] < 0 ? -1 : 0));
        System.arraycopy(bytes, 0, extended, extended.length - bytes.length, bytes.length);
        return extended;
    }
}
