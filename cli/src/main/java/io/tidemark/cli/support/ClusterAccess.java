package io.tidemark.cli.support;

import java.io.IOException;

/** The mixin through which a command reaches a cluster. A profile fills its options, and checks the cluster's id. */
public interface ClusterAccess {
    /** Asks the cluster for its id; empty if it has none. */
    String clusterId() throws IOException, InterruptedException;
}
