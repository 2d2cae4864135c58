package io.tidemark.server.grpc;

import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.RequestMeters;
import java.util.function.BooleanSupplier;

/**
 * What the services of one listener share.
 *
 * @param streams of the listener
 * @param budget of memory for requests; produce charges it
 * @param meters of requests
 * @param storageFailed whether this broker met a storage failure: then its long-lived streams send no further answer
 */
public record StreamContext(
        OpenStreams streams, InFlightBytes budget, RequestMeters meters, BooleanSupplier storageFailed) {
    /** For streams that acknowledge nothing, and that may have to carry the news of a storage failure. */
    public StreamContext(OpenStreams streams, InFlightBytes budget, RequestMeters meters) {
        this(streams, budget, meters, () -> false);
    }
}
