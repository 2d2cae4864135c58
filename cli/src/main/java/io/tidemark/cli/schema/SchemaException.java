package io.tidemark.cli.schema;

/** A schema cannot be had or parsed, or a value does not fit it. The message is for users, and names the field if there is one. */
public final class SchemaException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final int MAX_LENGTH = 500;

    /** Has no stack trace, because every record of a topic may fail. The message is cut, because it may quote untrusted text. */
    public SchemaException(String message) {
        super(shortened(message, MAX_LENGTH), null, false, false);
    }

    /** @param field such as {@code lines[2].price}; empty for the whole value */
    public static SchemaException at(String field, String problem) {
        return new SchemaException(
                field.isEmpty() ? problem : "field " + shortened(field, MAX_LENGTH / 2) + ": " + problem);
    }

    private static String shortened(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length) + "...";
    }
}
