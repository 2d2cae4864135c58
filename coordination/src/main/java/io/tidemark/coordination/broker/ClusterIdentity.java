package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredIdentity;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkResult.Kind;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.coordination.zookeeper.ZkSession.State;
import io.tidemark.coordination.zookeeper.ZkSession.ZkWatch;
import io.tidemark.coordination.zookeeper.ZkSkeleton;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.model.StorageFormat;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.Randomness;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster's id in {@code /cluster/id}, or makes one up when cluster and broker are both new; a new cluster has the
 * latest storage format. A starting broker
 * does this before it touches its log directories: a directory of another cluster is refused. Confined to the loop of its
 * session; waits for ZooKeeper as long as it takes.
 */
public final class ClusterIdentity {
    /** How the node begins that Apache Kafka keeps at the same path. */
    private static final String KAFKAS_ID = "{\"version\":\"1\",\"id\":";

    private static final Duration RETRY = Duration.ofMillis(500);

    private final ZkSession session;
    private final EventLoop loop;
    private final Randomness randomness;
    private final Optional<String> own;
    private final Consumer<Resolved> answer;
    private boolean running;
    private boolean done;

    /**
     * @param clusterId null if the broker must not join
     * @param problem one line for the operator, empty if there is none
     * @param format the cluster's {@link StorageFormat}
     */
    public record Resolved(@Nullable String clusterId, String problem, int format) {
        public Resolved(@Nullable String clusterId, String problem) {
            this(clusterId, problem, StorageFormat.FIRST);
        }
    }

    private ClusterIdentity(
            ZkSession session, EventLoop loop, Randomness randomness, Optional<String> own, Consumer<Resolved> answer) {
        this.session = session;
        this.loop = loop;
        this.randomness = randomness;
        this.own = own;
        this.answer = answer;
    }

    /**
     * Answers once, on the loop.
     *
     * @param loop the session's
     * @param own the id in the log directories' {@code meta.properties}; empty if all of them are new
     */
    public static void resolve(
            ZkSession session, EventLoop loop, Randomness randomness, Optional<String> own, Consumer<Resolved> answer) {
        ClusterIdentity identity = new ClusterIdentity(session, loop, randomness, own, answer);
        session.onState(state -> {
            if (state == State.CONNECTED) {
                identity.begin();
            }
        });
    }

    private void begin() {
        if (!running && !done) {
            running = true;
            ZkSkeleton.ensure(session, this::onSkeleton);
        }
    }

    private void onSkeleton(ZkResult<Void> made) {
        if (made.isOk()) {
            session.get(ZkPaths.CLUSTER_ID, ZkWatch.NONE, this::onNode);
        } else {
            giveUpOrRetry(made.kind());
        }
    }

    private void onNode(ZkResult<ZkNode> read) {
        ZkNode node = read.value();
        if (read.kind() == Kind.NO_NODE) {
            onNewCluster();
        } else if (node == null) {
            giveUpOrRetry(read.kind());
        } else if (node.data().startsWith(KAFKAS_ID)) {
            finish(new Resolved(
                    null,
                    "zookeeper.connect names the nodes of an Apache Kafka cluster, which Tidemark cannot join;"
                            + " give Tidemark its own chroot, as in host:2181/tidemark"));
        } else {
            finish(compare(StoredIdentity.decode(node.data())));
        }
    }

    private Resolved compare(Decoded<StoredIdentity> read) {
        StoredIdentity found = read.value();
        if (found == null) {
            return new Resolved(null, read.problem());
        }
        if (own.isPresent() && !own.get().equals(found.clusterId())) {
            return new Resolved(
                    null,
                    "the log directories belong to cluster " + own.get() + ", ZooKeeper holds cluster "
                            + found.clusterId());
        }
        return new Resolved(found.clusterId(), "", found.format());
    }

    private void onNewCluster() {
        if (own.isPresent()) {
            // An empty ZooKeeper knows none of the topics whose data lies here.
            finish(new Resolved(
                    null,
                    "the log directories belong to cluster " + own.get() + ", but ZooKeeper holds no cluster: wrong"
                            + " zookeeper.connect, or its data is lost"));
            return;
        }
        HexFormat hex = HexFormat.of();
        String id = hex.toHexDigits(randomness.nextLong()) + hex.toHexDigits(randomness.nextLong());
        String text = new StoredIdentity(id, StorageFormat.LATEST).encode(ZkCodec.NOTHING_CARRIED);
        session.create(ZkPaths.CLUSTER_ID, text, CreateMode.PERSISTENT, this::onCreated);
    }

    private void onCreated(ZkResult<ZkStat> created) {
        if (created.isOk() || created.kind() == Kind.NODE_EXISTS) {
            session.get(ZkPaths.CLUSTER_ID, ZkWatch.NONE, this::onNode);
        } else {
            giveUpOrRetry(created.kind());
        }
    }

    private void giveUpOrRetry(Kind kind) {
        if (kind == Kind.NOT_AUTHORISED) {
            finish(new Resolved(
                    null,
                    "ZooKeeper refuses access to " + ZkPaths.CLUSTER_ID
                            + ": zookeeper.digest.file must hold the credentials that the cluster was created with"));
            return;
        }
        running = false;
        loop.schedule(RETRY, this::begin);
    }

    private void finish(Resolved resolved) {
        done = true;
        answer.accept(resolved);
    }
}
