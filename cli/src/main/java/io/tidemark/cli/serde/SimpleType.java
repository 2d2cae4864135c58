package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.support.Output;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Numbers and UUIDs as Kafka's serializers write them: big-endian, and a UUID as text. */
enum SimpleType {
    INT16(Short.BYTES),
    INT32(Integer.BYTES),
    INT64(Long.BYTES),
    FLOAT32(Float.BYTES),
    FLOAT64(Double.BYTES),
    UUID(36),
    UUID_BYTES(16);

    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Pattern INTEGER = Pattern.compile("-?(0|[1-9]\\d{0,18})");
    private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d{0,399})(\\.\\d{1,1100})?([eE][+-]?\\d{1,4})?");
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private final int sizeBytes;

    SimpleType(int sizeBytes) {
        this.sizeBytes = sizeBytes;
    }

    static Optional<SimpleType> named(String word) {
        return Stream.of(values()).filter(type -> type.word().equals(word)).findFirst();
    }

    static List<String> words() {
        return Stream.of(values()).map(SimpleType::word).toList();
    }

    String word() {
        return Output.word(this);
    }

    JsonElement decode(ByteBuffer stored) throws SchemaException {
        if (stored.remaining() != sizeBytes) {
            throw new SchemaException(word() + " has " + sizeBytes + " bytes, not " + stored.remaining());
        }
        ByteBuffer bytes = stored.slice();
        return switch (this) {
            case INT16 -> new JsonPrimitive(bytes.getShort());
            case INT32 -> new JsonPrimitive(bytes.getInt());
            case INT64 -> new JsonPrimitive(bytes.getLong());
            case FLOAT32 -> json(bytes.getFloat());
            case FLOAT64 -> json(bytes.getDouble());
            case UUID -> new JsonPrimitive(uuid(UTF_8.decode(bytes).toString()));
            case UUID_BYTES -> new JsonPrimitive(new UUID(bytes.getLong(), bytes.getLong()).toString());
        };
    }

    private static JsonElement json(Number number) {
        return Double.isFinite(number.doubleValue()) ? new JsonPrimitive(number) : new JsonPrimitive(number.toString());
    }

    /** The text may be in quotes. */
    byte[] encode(String input) throws SchemaException {
        String text = input.strip();
        if (text.length() > 1 && text.startsWith("\"") && text.endsWith("\"")) {
            text = text.substring(1, text.length() - 1);
        }
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
        return switch (this) {
            case INT16 -> bytes.putShort(integer(text).shortValue()).array();
            case INT32 -> bytes.putInt(integer(text).intValue()).array();
            case INT64 -> bytes.putLong(integer(text).longValue()).array();
            case FLOAT32 -> bytes.putFloat((float) floating(text)).array();
            case FLOAT64 -> bytes.putDouble(floating(text)).array();
            // Kafka's serializer writes lower case, and a key's bytes choose its partition.
            case UUID -> uuid(text).toLowerCase(Locale.ROOT).getBytes(UTF_8);
            case UUID_BYTES -> HexFormat.of().parseHex(uuid(text).replace("-", ""));
        };
    }

    private BigInteger integer(String text) throws SchemaException {
        int bits = sizeBytes * Byte.SIZE;
        if (!INTEGER.matcher(text).matches() || new BigInteger(text).bitLength() >= bits) {
            long max = Long.MAX_VALUE >> (Long.SIZE - bits);
            throw new SchemaException("expected an integer from " + (-max - 1) + " to " + max);
        }
        return new BigInteger(text);
    }

    private double floating(String text) throws SchemaException {
        if (NOT_FINITE.contains(text)) {
            return Double.parseDouble(text);
        } else if (!DECIMAL.matcher(text).matches()) {
            throw new SchemaException("expected a number, such as 1.5");
        }
        double number = this == FLOAT32 ? Float.parseFloat(text) : Double.parseDouble(text);
        if (Double.isInfinite(number) || (number == 0 && new BigDecimal(text).signum() != 0)) {
            throw new SchemaException("the number is outside the range of " + word());
        }
        return number;
    }

    private static String uuid(String text) throws SchemaException {
        if (!UUID_TEXT.matcher(text).matches()) {
            throw new SchemaException("expected a UUID: groups of 8, 4, 4, 4 and 12 hex digits");
        }
        return text;
    }
}
