package io.tidemark.tiering.guard;

/** The kinds of calls, which a store may serve or refuse independently. */
enum Operation {
    /** The put of a part: a store that is nearly full still takes a manifest. */
    UPLOAD,
    PUT,
    GET,
    LIST,
    DELETE
}
