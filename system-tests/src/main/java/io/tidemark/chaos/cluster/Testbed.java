package io.tidemark.chaos.cluster;

import io.tidemark.chaos.disk.Disks;
import io.tidemark.chaos.machine.UndoJournal;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.network.NamespaceNetwork;
import io.tidemark.chaos.network.Network;
import io.tidemark.chaos.network.ProxyNetwork;
import io.tidemark.chaos.store.StoreFiles;

/** What a cluster stands on. Closing it undoes all that was done to the machine. */
public record Testbed(RunFolder folder, UndoJournal journal, Network network, Disks disks) implements AutoCloseable {
    /** Throws {@link UncheckedIOException} if the machine refuses. */
    public static Testbed open(RunFolder folder, ClusterPlan plan, long seed) {
        UndoJournal journal = new UndoJournal(folder.root().resolve("undo"));
        try {
            Network network = plan.network() == ClusterPlan.NetworkKind.NETNS
                    ? new NamespaceNetwork(journal, seed)
                    : new ProxyNetwork(seed);
            Disks disks = plan.disks() == ClusterPlan.DiskKind.MOUNTED
                    ? Disks.mounted(folder.root(), journal)
                    : Disks.injected(folder.root());
            return new Testbed(folder, journal, network, disks);
        } catch (RuntimeException e) {
            journal.close();
            throw e;
        }
    }

    /** The files of the object store, if the cluster has one. */
    public StoreFiles store() {
        return new StoreFiles(folder.data(Host.STORE));
    }

    @Override
    public void close() {
        try (journal;
                network) {
            disks.close();
        }
    }
}
