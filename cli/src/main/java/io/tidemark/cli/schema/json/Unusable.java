package io.tidemark.cli.schema.json;

/** Ends the validator's work from one of its hooks. The library passes its own kind of exception on, and logs all others. */
final class Unusable extends com.networknt.schema.SchemaException {
    private static final long serialVersionUID = 1L;

    Unusable(String message) {
        super(message);
    }
}
