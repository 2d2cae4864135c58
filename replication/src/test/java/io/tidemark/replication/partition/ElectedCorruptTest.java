package io.tidemark.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** A replica's producer states may be wrong about the batches that it knew to be corrupt before its election. */
final class ElectedCorruptTest {
    private static final ProducerStamp IDEMPOTENT = new ProducerStamp(7, (short) 0, 0);

    private final MemoryLog log = MemoryLog.of(1, 1, 1, 1, 1, 1);
    private final Partition partition = new Partition(log, 1, () -> 20, ReplicaSettings.DEFAULTS, 6);

    @Test
    void shouldLetOnlyIdempotentProducersWaitWhileAnotherReplicaIsInSync() {
        log.damage(2, 4);
        partition.become(States.led(1, 2).at(1, 1, 2), 0);

        assertThat(send(IDEMPOTENT)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(send(ProducerStamp.NONE)).isEqualTo(ErrorCode.NONE);

        partition.become(States.led(1, 2).at(2, 1), 0);

        assertThat(send(IDEMPOTENT)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void shouldGoOnIfItFindsTheCorruptionAsTheLeader() {
        partition.become(States.led(1, 2).at(1, 1, 2), 0);
        log.damage(2, 4);

        assertThat(send(IDEMPOTENT)).isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode send(ProducerStamp producer) {
        ByteBuffer batch = MemoryLog.batch("v");
        RecordBatch.at(batch, 0).stamp(producer);
        return partition.appendAsLeader(batch, -1, Acks.ALL) instanceof LeaderAppend.Refused refused
                ? refused.error()
                : ErrorCode.NONE;
    }
}
