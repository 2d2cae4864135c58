package io.tidemark.cli.schema.avro;

import java.util.UUID;
import org.apache.avro.LogicalType;
import org.apache.avro.Schema;

/** The logical types that have a JSON form of their own. */
enum Logical {
    NONE,
    DECIMAL,
    UUID,
    DATE,
    TIME,
    TIMESTAMP,
    LOCAL_TIMESTAMP;

    static Logical of(Schema type) {
        LogicalType logical = type.getLogicalType();
        if (logical == null) {
            return NONE;
        }
        return switch (logical.getName()) {
            case "decimal" -> DECIMAL;
            case "uuid" -> UUID;
            case "date" -> DATE;
            case "time-millis", "time-micros" -> TIME;
            case "timestamp-millis", "timestamp-micros", "timestamp-nanos" -> TIMESTAMP;
            case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" -> LOCAL_TIMESTAMP;
            default -> NONE;
        };
    }
}
