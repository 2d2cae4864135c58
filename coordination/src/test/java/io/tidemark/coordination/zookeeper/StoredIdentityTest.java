package io.tidemark.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.StorageFormat;
import io.tidemark.wire.store.v1.ClusterIdNode;
import org.junit.jupiter.api.Test;

final class StoredIdentityTest {
    private static final StoredIdentity RAISED = new StoredIdentity("c1", StorageFormat.TRANSACTIONS);

    @Test
    void shouldWriteTheFirstFormatAsTheFirstReleaseDoes() {
        assertThat(new StoredIdentity("c1", StorageFormat.FIRST).encode(""))
                .isEqualTo("{\"version\":1,\"clusterId\":\"c1\"}");
    }

    @Test
    void shouldMakeTheDecoderOfOlderBuildsFailWithTheReason() {
        String text = RAISED.encode("");

        assertThat(ZkCodec.decode(
                                ZkPaths.CLUSTER_ID,
                                text,
                                ClusterIdNode.newBuilder(),
                                ClusterIdNode.Builder::getClusterId)
                        .problem())
                .contains("this cluster has storage format 2");
        assertThat(text).contains("\"clusterId\":\"c1\"");
        assertThat(StoredIdentity.decode(text).value()).isEqualTo(RAISED);
    }

    @Test
    void shouldKeepFieldsOfANewerVersion() {
        String carry = StoredIdentity.decode("{\"version\":7,\"clusterId\":\"c1\",\"name\":\"eu\"}")
                .carry();

        assertThat(RAISED.encode(carry)).contains("\"name\":\"eu\"");
        assertThat(StoredIdentity.decode(RAISED.encode(carry)).value()).isEqualTo(RAISED);
    }
}
