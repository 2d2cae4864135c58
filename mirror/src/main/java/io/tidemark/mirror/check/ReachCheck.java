package io.tidemark.mirror.check;

import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceFailures;
import io.tidemark.mirror.sync.InTurn;
import io.tidemark.model.mirror.MirrorCheck;
import io.tidemark.model.mirror.MirrorCheck.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Whether this broker reaches every broker of a source, at the address that it advertises. */
public final class ReachCheck {
    private ReachCheck() {}

    /** The result has only the cluster id, and a blocker for each failure. Fails if no bootstrap server responds. */
    public static CompletableFuture<MirrorCheck> run(SourceCluster source) {
        List<Finding> findings = new ArrayList<>();
        return source.metadata(List.of())
                .thenCompose(metadata -> InTurn.each(
                                metadata.brokers().keySet(),
                                InTurn.BROKERS,
                                id -> SourceFailures.tolerate(
                                        source.open(id).thenAccept(SourceConnection::close),
                                        failure -> findings.add(new Finding(
                                                MirrorCheck.Verdict.BLOCKER,
                                                "brokers",
                                                "cannot use the source's broker " + id + ": " + failure.getMessage()))))
                        .thenApply(done ->
                                new MirrorCheck(metadata.clusterId(), 0, 0, MirrorCheck.Estimate.UNKNOWN, findings)));
    }
}
