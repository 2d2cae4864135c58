package io.tidemark.cli.console.records;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.support.Output;
import java.util.regex.Pattern;

/** The cells of an export, written so that a spreadsheet takes text for text. Pure. */
final class CsvCell {
    /**
     * The start of a formula, also after white space and in its full-width form; or digits that would lose zeros or precision as a number.
     * A text that begins with an apostrophe gets another, so that removing the first one always gives the original.
     */
    private static final Pattern NEEDS_APOSTROPHE =
            Pattern.compile("['\\t\\r\\n]|[\\p{Z}\\p{C}]*+[-=+@\\uff0d\\uff1d\\uff0b\\uff20]"
                    + "|(?:0\\d++|\\d{16,}+|\\d++[eE]\\d++)\\z");

    private CsvCell() {}

    static String of(String text) {
        return (NEEDS_APOSTROPHE.matcher(text).lookingAt() ? "\"'" : "\"") + text.replace("\"", "\"\"") + "\"";
    }

    /** Null is an empty cell, and numbers and booleans have no quotation marks. */
    static String of(JsonElement json) {
        if (json instanceof JsonPrimitive primitive) {
            return primitive.isString() ? of(primitive.getAsString()) : primitive.getAsString();
        }
        return json.isJsonNull() ? "" : of(Output.Json.text(json));
    }
}
