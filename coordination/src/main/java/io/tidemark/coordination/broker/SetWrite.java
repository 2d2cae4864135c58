package io.tidemark.coordination.broker;

import io.tidemark.coordination.broker.SetReader.Content;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What takes a {@link WatchedSet} from one content to the next, or why it may not. Pure. */
sealed interface SetWrite<K, V> {
    /** Of all chunks of a set: ZooKeeper keeps them on its heap, and sends them to each broker that starts. */
    int MAX_BYTES = 32_000_000;

    /** New chunks up to this size go in one request with their root. */
    int MAX_BYTES_WITH_ROOT = 500_000;

    /** Keeps that request below ZooKeeper's limit; the next change deletes the rest. */
    int MAX_DELETIONS = 2_000;

    /** Nothing is written. */
    record Refused<K, V>(ErrorCode error, String message) implements SetWrite<K, V> {}

    /** @param newTexts of the chunks to create, by name */
    record Nodes<K, V>(String rootText, List<Chunk<K, V>> chunks, Map<String, String> newTexts)
            implements SetWrite<K, V> {
        /** Whether the new chunks must be created one by one, before the root names them. */
        boolean isStaged() {
            return newTexts.values().stream().mapToLong(Chunk::bytesOf).sum() > MAX_BYTES_WITH_ROOT;
        }

        /**
         * Replaces the root if it is unchanged, and deletes the chunks that it no longer names. A staged chunk is checked, because
         * another broker may have deleted it as a leftover.
         *
         * @param children of the root
         */
        List<ZkOp> commit(String path, Content<K, V> before, List<String> children) {
            ZkNode old = before.root();
            List<ZkOp> operations = new ArrayList<>();
            operations.add(
                    old == null
                            ? new ZkOp.Create(path, rootText, CreateMode.PERSISTENT)
                            : new ZkOp.SetData(path, rootText, old.stat().version()));
            boolean staged = isStaged();
            newTexts.forEach((name, text) -> operations.add(
                    staged
                            ? new ZkOp.Check(path + "/" + name, 0)
                            : new ZkOp.Create(path + "/" + name, text, CreateMode.PERSISTENT)));
            unused(children, chunks).stream()
                    .limit(MAX_DELETIONS)
                    .forEach(name -> operations.add(new ZkOp.Delete(path + "/" + name, ZkSession.ANY_VERSION)));
            return operations;
        }
    }

    /**
     * @param format the cluster's; from 3 on the set is written in chunks
     * @param names gives the name of a new chunk
     */
    static <K, V> SetWrite<K, V> of(
            SetKind<K, V> kind, Content<K, V> before, SetDraft<K, V> draft, int format, Supplier<String> names) {
        SetKind.Spec spec = kind.spec();
        int count = draft.countAfter(kind::counts);
        if (exceeds(count, draft.countBefore(), spec.max())) {
            return new Refused<>(
                    ErrorCode.POLICY_VIOLATION,
                    "a cluster can have at most " + spec.max() + " " + spec.noun()
                            + ", and this change would result in " + count);
        }
        if (format < StorageFormat.LARGE_TOPICS) {
            return exceeds(count, draft.countBefore(), spec.maxInOneNode())
                    ? tooLarge(spec.maxInOneNode() + " " + spec.noun(), format)
                    : inOneNode(kind, before, draft, format);
        }
        ChunkPlan<K, V> plan = new ChunkPlan<>(kind, before.chunks(), draft, names);
        if (exceeds(bytes(plan.chunks()), bytes(before.chunks()), MAX_BYTES)
                || !plan.newTexts().values().stream().allMatch(WatchedNode::fits)) {
            return new Refused<>(
                    ErrorCode.POLICY_VIOLATION,
                    "the " + spec.noun() + " would take more than " + MAX_BYTES + " bytes, or a node of them more than "
                            + WatchedNode.MAX_BYTES);
        }
        return new Nodes<>(ChunkList.encode(plan.chunks()), plan.chunks(), plan.newTexts());
    }

    /** The children of a root that are chunks, but none of these. */
    static List<String> unused(List<String> children, List<? extends Chunk<?, ?>> chunks) {
        Set<String> used = chunks.stream().map(Chunk::name).collect(Collectors.toSet());
        return children.stream()
                .filter(name -> ChunkList.isName(name) && !used.contains(name))
                .toList();
    }

    private static <K, V> SetWrite<K, V> inOneNode(
            SetKind<K, V> kind, Content<K, V> before, SetDraft<K, V> draft, int format) {
        Map<K, V> added = draft.added();
        Optional<String> tooNew = added.keySet().stream()
                .flatMap(key -> kind.needsFormat3(key).stream())
                .findFirst();
        if (tooNew.isPresent()) {
            return new Refused<>(ErrorCode.FORMAT_TOO_OLD, ClusterFormat.tooOld(tooNew.get(), format));
        }
        Map<K, V> after = draft.remainsOf(before.chunks());
        after.putAll(added);
        String carry = before.chunks().stream().map(Chunk::carry).findFirst().orElse(ZkCodec.NOTHING_CARRIED);
        String text = kind.encode(after.entrySet(), carry, false);
        return WatchedNode.fits(text)
                ? new Nodes<>(text, List.of(), Collections.emptyMap())
                : tooLarge(WatchedNode.MAX_BYTES + " bytes of " + kind.spec().noun(), format);
    }

    private static <K, V> SetWrite<K, V> tooLarge(String limit, int format) {
        return new Refused<>(ErrorCode.POLICY_VIOLATION, ClusterFormat.tooOld("more than " + limit, format));
    }

    /** A set that is above a limit may still shrink. */
    private static boolean exceeds(long after, long before, long limit) {
        return after > Math.max(before, limit);
    }

    private static long bytes(List<? extends Chunk<?, ?>> chunks) {
        return chunks.stream().mapToLong(Chunk::bytes).sum();
    }
}
