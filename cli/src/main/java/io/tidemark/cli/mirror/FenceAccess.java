package io.tidemark.cli.mirror;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.net.ClientThread;
import io.tidemark.mirror.cutover.SourceFence;
import io.tidemark.mirror.net.NettySources;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.mirror.FenceState;
import io.tidemark.model.mirror.FenceState.Action;
import io.tidemark.model.mirror.MirrorLink;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Reaches the fence of a source: through a broker as the link's user, or from this process with the operator's file. */
final class FenceAccess implements AutoCloseable {
    private final MirrorSession session;
    private final MirrorLink link;
    private final @Nullable Direct direct;

    private record Direct(NettySources sources, ClientThread loop) {}

    /** @param file null to go through a broker */
    FenceAccess(MirrorSession session, MirrorLink link, @Nullable Path file) {
        this.session = session;
        this.link = link;
        try {
            this.direct =
                    file == null ? null : new Direct(NettySources.ofFile(file), new ClientThread("tidemark-fence"));
        } catch (SourceException e) {
            throw session.failure(ExitCode.USAGE, "--source-config: " + e.getMessage(), "");
        }
    }

    /** Fails the command at an obstacle. */
    FenceState run(Action action, Collection<String> topics) {
        FenceState state = direct == null
                ? session.answer(session.admin().mirrors().cutover().fence(link.name(), action, topics))
                : runHere(direct, action, topics);
        boolean hasNothingToLift = action == Action.LIFT && state.obstacle() == FenceState.Obstacle.NO_AUTHORIZER;
        if (state.obstacle() == FenceState.Obstacle.NONE || hasNothingToLift) {
            return state;
        }
        String withoutFence = "stop the producers yourself, and pass --producers-stopped";
        String next = switch (state.obstacle()) {
            case DENIED -> "pass --source-config FILE, a client's properties file for a user with these rights";
            case FIRST_ACL ->
                "create ALLOW ACLs for the topic's clients and the link's user at the source; or " + withoutFence;
            default -> action == Action.LIFT ? "lift the fence with the source's own tools" : withoutFence;
        };
        throw session.failure(ExitCode.REFUSED, state.problem(), next);
    }

    @Override
    public void close() {
        if (direct != null) {
            direct.sources().close();
            direct.loop().close();
        }
    }

    private FenceState runHere(Direct here, Action action, Collection<String> topics) {
        SourceCluster source = new SourceCluster(
                here.sources(),
                link.name(),
                link.sourceClusterId(),
                here.loop(),
                session.cluster().timeout());
        try {
            return CompletableFuture.completedFuture(source)
                    .thenComposeAsync(same -> SourceFence.run(same, action, topics), here.loop())
                    .whenCompleteAsync((state, thrown) -> source.close(), here.loop())
                    .join();
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof SourceException cause)) {
                throw e;
            }
            String why = cause.kind() == SourceException.Kind.OTHER_CLUSTER
                    ? "it names another cluster than the link's source, " + link.sourceClusterId()
                    : cause.getMessage();
            CommandFailure failure = session.failure(ExitCode.FAILED, "--source-config: " + why, "");
            failure.initCause(cause);
            throw failure;
        }
    }
}
