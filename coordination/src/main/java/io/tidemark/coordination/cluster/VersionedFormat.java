package io.tidemark.coordination.cluster;

import io.tidemark.model.StorageFormat;

/** The cluster's {@link StorageFormat}, with the id and the version of the node that holds it. */
public record VersionedFormat(String clusterId, int format, int version) {
    /** A format whose node was not read. */
    public static VersionedFormat unread(int format) {
        return new VersionedFormat("", format, StateWrite.NO_NODE);
    }
}
