package io.tidemark.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Set;
import java.util.regex.Pattern;

/** Numbers and text between JSON and Java, without the silent conversions of Gson's getters. */
public final class Scalars {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Pattern WHOLE = Pattern.compile("-?[0-9]+");
    private static final int LONG_DIGITS = 20;
    private static final int STEPS_PER_DIGIT = 4;

    private Scalars() {}

    public static boolean isString(JsonElement value) {
        return value instanceof JsonPrimitive primitive && primitive.isString();
    }

    public static boolean isNumber(JsonElement value) {
        return value instanceof JsonPrimitive primitive && primitive.isNumber();
    }

    public static boolean isBoolean(JsonElement value) {
        return value instanceof JsonPrimitive primitive && primitive.isBoolean();
    }

    public static boolean isUuid(String text) {
        return UUID_TEXT.matcher(text).matches();
    }

    public static boolean isFloating(JsonElement value) {
        return isNumber(value) || (isString(value) && NOT_FINITE.contains(value.getAsString()));
    }

    /** A float or a double. JSON has no number for NaN and the infinities, so they are strings. */
    public static JsonElement ofFloating(Number value) {
        return Double.isFinite(value.doubleValue()) ? new JsonPrimitive(value) : new JsonPrimitive(value.toString());
    }

    /** Prints as it is written here, which BigDecimal does not for {@code -0.0} or {@code 0.0000001}. */
    public static JsonElement ofNumber(String literal, Walk walk) throws SchemaException {
        BigDecimal number = decimal(literal, walk);
        return number.toString().equals(literal) ? new JsonPrimitive(number) : JsonParser.parseString(literal);
    }

    public static BigDecimal decimal(String literal, Walk walk) throws SchemaException {
        if (literal.length() > Limits.MAX_DIGITS) {
            throw tooManyDigits(walk);
        }
        try {
            BigDecimal number = new BigDecimal(literal);
            if (Math.abs((long) number.scale()) > Limits.MAX_DIGITS) {
                throw tooManyDigits(walk);
            }
            walk.addSteps((long) STEPS_PER_DIGIT * Math.max(0, number.precision() - LONG_DIGITS));
            return number;
        } catch (NumberFormatException e) {
            throw walk.refuse(literal + " is not a number in range");
        }
    }

    public static SchemaException tooManyDigits(Walk walk) {
        return walk.refuse("the number has more than " + Limits.MAX_DIGITS + " digits");
    }

    /** An unsigned number of 64 bits is returned as its bits. */
    public static long integer(JsonElement value, int bits, boolean signed, Walk walk) throws SchemaException {
        if (isNumber(value)) {
            BigDecimal number = decimal(value.getAsString(), walk);
            BigInteger whole = number.toBigInteger();
            boolean fits = signed ? whole.bitLength() < bits : whole.signum() >= 0 && whole.bitLength() <= bits;
            if (fits && new BigDecimal(whole).compareTo(number) == 0) {
                return whole.longValue();
            }
        }
        throw walk.expected((signed ? "an" : "an unsigned") + " integer of " + bits + " bits", value);
    }

    /** Rounds a fraction, since few have a binary form. Refuses to round an integer, which may be an id, or to round to zero or infinity. */
    public static double floating(JsonElement value, boolean single, Walk walk) throws SchemaException {
        if (!isFloating(value)) {
            throw walk.expected("a number", value);
        }
        String literal = value.getAsString();
        if (isString(value)) {
            return Double.parseDouble(literal);
        }
        BigDecimal exact = decimal(literal, walk);
        double nearest = single ? Float.parseFloat(literal) : Double.parseDouble(literal);
        boolean fits = Double.isFinite(nearest) && (nearest != 0 || exact.signum() == 0);
        if (fits && WHOLE.matcher(literal).matches() && new BigDecimal(nearest).compareTo(exact) != 0) {
            String printed = single ? Float.toString((float) nearest) : Double.toString(nearest);
            fits = new BigDecimal(printed).compareTo(exact) == 0;
        }
        if (!fits) {
            throw walk.refuse("a " + (single ? "float" : "double") + " cannot hold " + literal);
        }
        return nearest;
    }

    public static boolean bool(JsonElement value, Walk walk) throws SchemaException {
        if (!isBoolean(value)) {
            throw walk.expected("true or false", value);
        }
        return value.getAsBoolean();
    }

    public static String string(JsonElement value, Walk walk) throws SchemaException {
        if (!isString(value)) {
            throw walk.expected("a string", value);
        }
        walk.addSize(value.getAsString().length());
        return wellFormed(value.getAsString(), walk);
    }

    /** Java would write half of a surrogate pair as a question mark. */
    public static String wellFormed(String text, Walk walk) throws SchemaException {
        int at = 0;
        while (at < text.length()) {
            int codePoint = text.codePointAt(at);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw walk.refuse("the text has half of a surrogate pair");
            }
            at += Character.charCount(codePoint);
        }
        return text;
    }

    public static String utf8(byte[] bytes, Walk walk) throws SchemaException {
        walk.addSize(bytes.length);
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw walk.refuse("the text is not valid UTF-8");
        }
    }
}
