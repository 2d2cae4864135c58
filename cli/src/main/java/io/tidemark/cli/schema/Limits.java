package io.tidemark.cli.schema;

/** The bounds on untrusted schemas and records. Time is bounded by counting work, so that a result does not depend on the machine's load. */
public final class Limits {
    /** Levels of nesting, in a schema and in a value. */
    public static final int MAX_DEPTH = 100;

    /** Of a schema together with all that it refers to. */
    public static final int MAX_SCHEMA_BYTES = 2 << 20;

    /** Schemas that one schema refers to, directly or not. */
    public static final int MAX_REFERENCES = 200;

    /** Of a key or value, as bytes and as JSON. */
    public static final int MAX_VALUE_BYTES = 16 << 20;

    /** Fields and items in one key or value. An item can take no bytes at all, so the size alone does not bound them. */
    public static final int MAX_ELEMENTS = 250_000;

    /** Types and fields of a schema together with all that it refers to. */
    public static final int MAX_DECLARATIONS = 30_000;

    /** Of a name in a schema. Parsers copy a namespace into each name below it. */
    public static final int MAX_NAME_LENGTH = 500;

    /** Of a number, and the greatest exponent. Every double fits. */
    public static final int MAX_DIGITS = 400;

    /** Work for one value that its size does not bound, such as trying alternatives. A step is about one comparison. */
    public static final int MAX_STEPS = 10_000_000;

    private Limits() {}
}
