package io.tidemark.cli.console.records;

import io.tidemark.cli.serde.Serdes;

/** An option of a list, for the template {@code record-option}. */
record Choice(String value, String label, boolean isSelected) {
    /** The automatic format has an empty value, which keeps it out of addresses. */
    static Choice ofFormat(String format, String selected) {
        String label = switch (format) {
            case Serdes.AUTO -> "Automatic";
            case Serdes.RAW -> "Raw bytes";
            case "registry" -> "Registry";
            case "bare" -> "Schema file";
            case "prefixed" -> "Schema file, after an id";
            case "uuid" -> "UUID as text";
            case "uuid-bytes" -> "UUID as 16 bytes";
            default -> format;
        };
        return new Choice(format.equals(Serdes.AUTO) ? "" : format, label, format.equals(selected));
    }
}
