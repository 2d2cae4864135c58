package io.tidemark.cli.support;

/** A command that still runs when a profile's cluster id cannot be checked, because part of its work is local. */
public interface UsefulWithoutCluster {
    /** Called before the command runs. It must then not contact the cluster, which may be the wrong one. */
    void skipCluster(CommandFailure reason);
}
