package io.tidemark.server.bounds;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.wire.v1.Acks;
import io.tidemark.wire.v1.FetchPartition;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.PartitionProduce;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.StartAt;
import io.tidemark.wire.v1.SubscribeRequest;
import io.tidemark.wire.v1.Subscription;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;

/** Well-formed requests for partition 0 of a topic. */
final class Requests {
    private Requests() {}

    static ProduceRequest produce(String topic, ByteString batches) {
        return ProduceRequest.newBuilder()
                .setAcks(Acks.ACKS_ALL)
                .setTimeoutMs(10_000)
                .addPartitions(PartitionProduce.newBuilder()
                        .setTopic(topic)
                        .setLeaderEpoch(-1)
                        .setBatches(batches))
                .build();
    }

    /** From offset 0, as much as there is, naming the partition so many times. */
    static FetchRequest fetch(String topic, int entries, int maxWaitMs) {
        FetchPartition partition = FetchPartition.newBuilder()
                .setTopic(topic)
                .setCurrentLeaderEpoch(-1)
                .setLastFetchedEpoch(-1)
                .setMaxBytes(Integer.MAX_VALUE)
                .build();
        return FetchRequest.newBuilder()
                .setMinBytes(1)
                .setMaxBytes(Integer.MAX_VALUE)
                .setMaxWaitMs(maxWaitMs)
                .addAllPartitions(Collections.nCopies(entries, partition))
                .build();
    }

    /** From the earliest record; 0 is no limit of credit. */
    static SubscribeRequest subscribe(String topic, long creditBytes) {
        return SubscribeRequest.newBuilder()
                .setStart(Subscription.newBuilder()
                        .setTopic(topic)
                        .setCreditBytes(creditBytes)
                        .setFrom(StartAt.newBuilder().setEdge(StartAt.Edge.EDGE_EARLIEST)))
                .build();
    }

    /** One batch of records with the same key and values of these sizes. */
    static ByteString batch(ProducerStamp producer, int... valueBytes) {
        int maxBytes = RecordBatchBuilder.MAX_BATCH_BYTES;
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, maxBytes, maxBytes);
        for (int bytes : valueBytes) {
            builder.tryAppend(Batches.PAST_MS, ByteBuffer.allocate(1), ByteBuffer.allocate(bytes), List.of());
        }
        return UnsafeByteOperations.unsafeWrap(builder.build(producer));
    }
}
