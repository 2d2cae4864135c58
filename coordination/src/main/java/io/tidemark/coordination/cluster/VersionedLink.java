package io.tidemark.coordination.cluster;

import io.tidemark.model.mirror.MirrorLink;

/**
 * A link with the version of the node that holds it.
 *
 * @param version what the next write expects
 */
public record VersionedLink(MirrorLink link, int version) {}
