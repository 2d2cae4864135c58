package io.tidemark.cli.schema.avro;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.Scalars;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import org.apache.avro.Schema;

/** Avro's dates, times and timestamps as ISO 8601 text. */
final class Times {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long SECONDS_PER_DAY = 86_400;
    private static final int STEPS = 80;

    private Times() {}

    /** A number that is no time, such as one beyond the end of the day, stays a number. */
    static JsonElement toJson(Schema type, long number, Walk walk) throws SchemaException {
        Logical logical = Logical.of(type);
        if (logical == Logical.NONE) {
            return new JsonPrimitive(number);
        }
        walk.addSteps(STEPS);
        if (logical == Logical.DATE) {
            return new JsonPrimitive(LocalDate.ofEpochDay(number).toString());
        }
        long perSecond = unitsPerSecond(type);
        long seconds = Math.floorDiv(number, perSecond);
        Instant instant =
                Instant.ofEpochSecond(seconds, Math.floorMod(number, perSecond) * (NANOS_PER_SECOND / perSecond));
        String text = instant.toString();
        if (logical == Logical.TIME) {
            return seconds >= 0 && seconds < SECONDS_PER_DAY
                    ? new JsonPrimitive(text.substring(text.indexOf('T') + 1, text.length() - 1))
                    : new JsonPrimitive(number);
        }
        return new JsonPrimitive(logical == Logical.TIMESTAMP ? text : text.substring(0, text.length() - 1));
    }

    /** The number for a time's text, which may be too large for the type. Any other value is returned as it is. */
    static JsonElement toNumber(Schema type, JsonElement value, Walk walk) throws SchemaException {
        Logical logical = Logical.of(type);
        if (logical == Logical.NONE || !Scalars.isString(value)) {
            return value;
        }
        walk.addSteps(STEPS);
        String text = value.getAsString();
        try {
            if (logical == Logical.DATE) {
                return new JsonPrimitive(LocalDate.parse(text).toEpochDay());
            }
            Instant instant = switch (logical) {
                case TIME -> LocalTime.parse(text).atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC);
                case LOCAL_TIMESTAMP -> LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
                default -> OffsetDateTime.parse(text).toInstant();
            };
            return new JsonPrimitive(BigDecimal.valueOf(instant.getEpochSecond())
                    .add(BigDecimal.valueOf(instant.getNano(), 9))
                    .multiply(BigDecimal.valueOf(unitsPerSecond(type)))
                    .toBigIntegerExact());
        } catch (DateTimeException e) {
            throw walk.expected("a " + type.getLogicalType().getName() + " such as " + toJson(type, 0, walk), value);
        } catch (ArithmeticException e) {
            throw walk.refuse(
                    value + " is more precise than a " + type.getLogicalType().getName());
        }
    }

    private static long unitsPerSecond(Schema type) {
        String name = type.getLogicalType().getName();
        return name.endsWith("millis") ? 1_000 : name.endsWith("micros") ? 1_000_000 : NANOS_PER_SECOND;
    }
}
