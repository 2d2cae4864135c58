package io.tidemark.model.internal;

/** What both ends of a mirror's link agree on. */
public final class Links {
    /** Of each request of a link, in every release. */
    public static final String CLIENT_ID = "tidemark-mirror";

    private Links() {}
}
