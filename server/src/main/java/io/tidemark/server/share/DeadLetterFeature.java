package io.tidemark.server.share;

import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.BrokerFeature;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.broker.Steps;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs the {@link DeadLetterCopier} of a broker. Its thread starts with the first dead letter. Thread-safe. */
public final class DeadLetterFeature implements BrokerFeature, DeadLetterPort {
    private final BrokerContext context;
    private volatile DeadLetterWriter writer =
            (target, letter, callback) -> callback.accept(ErrorCode.BROKER_NOT_AVAILABLE, "the broker is starting");
    private @Nullable BrokerApi api;
    private EventLoops.@Nullable Loop loop;
    private @Nullable DeadLetterCopier copier;
    private boolean isClosed;

    public DeadLetterFeature(BrokerContext context) {
        this.context = context;
    }

    /** The transport calls this once it can reach the cluster. Until then writes fail, and are repeated. */
    public void writeWith(DeadLetterWriter connected) {
        writer = connected;
    }

    @Override
    public void onReplicasStarted(Parts parts, Steps steps) throws StartFailure, InterruptedException {
        steps.start("dead letters", () -> this, DeadLetterFeature::close);
    }

    @Override
    public synchronized void beforeListening(BrokerAssembly broker, RequestLayer requests) {
        api = requests.api();
    }

    @Override
    public synchronized void wake(Source source) {
        if (isClosed) {
            return;
        }
        if (copier == null) {
            copier = start(Objects.requireNonNull(api));
        }
        copier.wake(source);
    }

    /** Reads are charged to no client, and {@link DeadLetterTargets} checks the rights. */
    private DeadLetterCopier start(BrokerApi operations) {
        loop = context.environment().loops().open("dead-letters");
        DeadLetterCopier started = new DeadLetterCopier(
                loop,
                context.environment().clock(),
                (request, callback) -> operations.fetch().fetch(Caller.ANONYMOUS, request, callback),
                (target, letter, callback) -> writer.write(target, letter, callback),
                () -> new DeadLetterTargets(context.metadata().view(), acls(operations)),
                context.environment().rules());
        context.health().add(started);
        return started;
    }

    private static AclPolicy acls(BrokerApi operations) {
        try {
            return operations.acls().describe(Caller.ANONYMOUS);
        } catch (NotAuthorizedException e) {
            throw new IllegalStateException("a caller to which no ACLs apply was refused", e);
        }
    }

    private synchronized void close() {
        isClosed = true;
        if (loop != null) {
            loop.close();
        }
    }
}
