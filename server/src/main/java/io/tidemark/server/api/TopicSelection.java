package io.tidemark.server.api;

import io.tidemark.model.TopicId;
import java.util.List;

/** The topics that a request for metadata is about. */
public sealed interface TopicSelection {
    /** All that the caller may describe. */
    record All() implements TopicSelection {}

    /** A name that is repeated counts once. */
    record ByName(List<String> names) implements TopicSelection {}

    /** An id that is repeated counts once. */
    record ById(List<TopicId> ids) implements TopicSelection {}
}
