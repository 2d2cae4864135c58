package io.tidemark.coordination.zookeeper;

import io.tidemark.model.StorageFormat;
import io.tidemark.wire.store.v1.ClusterIdNode;
import java.util.regex.Pattern;

/**
 * The content of {@link ZkPaths#CLUSTER_ID}. Pure.
 *
 * <p>Every build reads this node when it starts and before it registers, and exits if it cannot. Builds that know no storage formats
 * ignore new fields and higher versions, so above the first format the version is a sentence, which their error message quotes. The id
 * stays where their command line looks for it.
 *
 * @param format the cluster's {@link StorageFormat}
 */
public record StoredIdentity(String clusterId, int format) {
    private static final Pattern NUMBER = Pattern.compile("\"version\":\\d+");
    private static final Pattern SENTENCE = Pattern.compile("\"version\":\"this cluster has [^\"]*\"");

    /** The result is bad also if this build does not support the format. */
    public static Decoded<StoredIdentity> decode(String text) {
        String numbered = SENTENCE.matcher(text).replaceFirst("\"version\":" + ZkMessages.VERSION);
        return ZkCodec.decode(ZkPaths.CLUSTER_ID, numbered, ClusterIdNode.newBuilder(), node -> {
            if (node.getFormat() > StorageFormat.LATEST) {
                throw new IllegalArgumentException(tooOld(node.getFormat()));
            }
            return new StoredIdentity(
                    ZkMessages.required(node.getClusterId(), "clusterId"), StorageFormat.orFirst(node.getFormat()));
        });
    }

    /** The text of the node; {@code carry} is that of {@link #decode}. */
    public String encode(String carry) {
        ClusterIdNode.Builder node =
                ClusterIdNode.newBuilder().setVersion(ZkMessages.VERSION).setClusterId(clusterId);
        if (format == StorageFormat.FIRST) {
            return ZkJson.print(node.build(), carry);
        }
        return NUMBER.matcher(ZkJson.print(node.setFormat(format).build(), carry))
                .replaceFirst("\"version\":\"" + tooOld(format) + "\"");
    }

    private static String tooOld(int format) {
        return "this cluster has storage format " + format + ", and a broker that does not support it must be upgraded";
    }
}
