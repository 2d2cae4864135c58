package io.tidemark.server.metadata;

import io.tidemark.model.ClusterUpdate;

/** Holds the latest {@link ClusterView}. Thread-safe; readers take no lock. */
public final class MetadataCache {
    private final SkippedSettings skipped = new SkippedSettings();
    private volatile ClusterView view = ClusterView.EMPTY;

    public ClusterView view() {
        return view;
    }

    /** Takes over what the controller of that epoch told; the push contract has put updates in order. */
    public synchronized void apply(ClusterUpdate update, int controllerEpoch) {
        ClusterView before = view;
        view = before.after(update, controllerEpoch);
        skipped.review(before, update, view);
    }

    /** Takes over the storage format that a starting broker has found, so that it is right before the first push. */
    public synchronized void raiseFormat(int format) {
        view = view.withFormat(format);
    }

    /** How many overrides of topics, brokers and the cluster this version does not understand. */
    public synchronized int skippedSettings() {
        return skipped.count();
    }
}
