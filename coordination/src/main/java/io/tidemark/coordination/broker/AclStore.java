package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredAcls;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.runtime.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's ACLs in one node, which every broker watches and any broker replaces by compare-and-set. State is confined to the
 * session's loop, where all answers are given; methods may be called on any thread.
 *
 * <p>While ZooKeeper is away the last ACLs stand. A node that cannot be understood allows nothing, and is not overwritten;
 * for single entries see {@link StoredAcls}.
 */
public final class AclStore {
    private static final Logger LOG = LoggerFactory.getLogger(AclStore.class);

    private final ZkSession session;
    private final WatchedNode node;
    private final EventLoop loop;
    private final Consumer<List<Acl>> listener;

    private boolean altering;
    private volatile List<String> unreadable = List.of();

    /** What became of a change. */
    public sealed interface Outcome {
        /** @param effect the part that made a difference */
        record Done(AclChange effect) implements Outcome {}

        /** @param error THROTTLED: try again; REQUEST_TIMED_OUT: it may have been done */
        record Refused(ErrorCode error, String message) implements Outcome {}
    }

    /** @param listener is told all ACLs after each change, and maybe in between */
    public AclStore(ZkSession session, EventLoop loop, Consumer<List<Acl>> listener) {
        this.session = session;
        this.node = new WatchedNode(session, loop, ZkPaths.ACLS);
        this.loop = loop;
        this.listener = listener;
    }

    /** Reads and watches, until the session is closed. */
    public void start() {
        node.watch(read -> adopt(decode(read)));
    }

    private void adopt(Decoded<StoredAcls> acls) {
        StoredAcls stored = acls.toOptional().orElse(StoredAcls.NONE);
        List<String> skipped = acls.isOk() ? stored.unreadable() : List.of(acls.problem());
        if (!skipped.isEmpty() && !skipped.equals(unreadable)) {
            LOG.error(
                    "this version cannot read these ACLs; they grant nothing and deny everything they might cover: {}",
                    skipped);
        }
        unreadable = skipped;
        listener.accept(stored.inForce());
    }

    /** How many entries cannot be read; 1 if the whole node cannot. */
    public int unreadable() {
        return unreadable.size();
    }

    /** Answers once, when the change is durable and the listener knows it. One change at a time is taken. */
    public void alter(AclChange change, boolean validateOnly, Consumer<Outcome> answer) {
        loop.execute(() -> {
            if (altering) {
                answer.accept(contended());
                return;
            }
            altering = true;
            Consumer<Outcome> finish = outcome -> {
                altering = false;
                answer.accept(outcome);
            };
            ClusterFormat.read(session, format -> {
                Optional<Acl> tooNew =
                        change.create().stream().filter(Acl::needsFormat3).findFirst();
                if (format.isEmpty()) {
                    finish.accept(new Outcome.Refused(ErrorCode.BROKER_NOT_AVAILABLE, "ZooKeeper does not respond"));
                } else if (tooNew.isPresent() && format.get() < StorageFormat.LARGE_TOPICS) {
                    finish.accept(new Outcome.Refused(
                            ErrorCode.FORMAT_TOO_OLD, ClusterFormat.tooOld("the ACL " + tooNew.get(), format.get())));
                } else {
                    node.read(found -> replace(found, change, validateOnly, finish));
                }
            });
        });
    }

    private void replace(ZkResult<ZkNode> found, AclChange change, boolean validateOnly, Consumer<Outcome> answer) {
        Decoded<StoredAcls> stored = decode(found.value());
        StoredAcls before = stored.toOptional().orElse(StoredAcls.NONE);
        StoredAcls after = new StoredAcls(change.applyTo(before.readable()), before.unreadable());
        Outcome done = new Outcome.Done(change.effectOn(before.readable()));
        String text = after.encode(stored.carry());
        if (!WatchedNode.isConclusive(found)) {
            answer.accept(new Outcome.Refused(
                    ErrorCode.BROKER_NOT_AVAILABLE, "cannot read the ACLs in ZooKeeper: " + found.kind()));
        } else if (!stored.isOk()) {
            answer.accept(new Outcome.Refused(ErrorCode.INVALID_CONFIG, stored.problem()));
        } else if (after.size() > AclChange.MAX_ACLS) {
            answer.accept(new Outcome.Refused(
                    ErrorCode.POLICY_VIOLATION,
                    "a cluster can have at most " + AclChange.MAX_ACLS + " ACLs, and this change would result in "
                            + after.size() + "; use prefixes"));
        } else if (!WatchedNode.fits(text)) {
            answer.accept(new Outcome.Refused(
                    ErrorCode.POLICY_VIOLATION,
                    "the ACLs would take more than " + WatchedNode.MAX_BYTES + " bytes; use prefixes"));
        } else if (validateOnly) {
            answer.accept(done);
        } else {
            node.replace(found.value(), text, written -> {
                if (written == ZkResult.Kind.OK) {
                    listener.accept(after.inForce());
                    answer.accept(done);
                } else {
                    answer.accept(unwritten(written));
                }
            });
        }
    }

    private static Outcome unwritten(ZkResult.Kind kind) {
        return WatchedNode.isConflict(kind)
                ? contended()
                : new Outcome.Refused(
                        ErrorCode.REQUEST_TIMED_OUT, "ZooKeeper did not confirm the change (" + kind + "); retry");
    }

    private static Outcome contended() {
        return new Outcome.Refused(ErrorCode.THROTTLED, "the ACLs are being changed concurrently");
    }

    private static Decoded<StoredAcls> decode(@Nullable ZkNode node) {
        return node == null
                ? new Decoded<>(ZkPaths.ACLS, StoredAcls.NONE, ZkCodec.NOTHING_CARRIED, "")
                : StoredAcls.decode(node.data());
    }
}
