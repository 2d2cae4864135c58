package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class GroupRunTest {
    @Test
    void shouldCommitTheStartOfPartitionsThatTheLimitLeftUnread() {
        TopicPartition idle = new TopicPartition("orders", 0);
        TopicPartition busy = new TopicPartition("orders", 1);
        Map<TopicPartition, Long> positions = Map.of(idle, 40L, busy, 9L);
        List<ConsumerRecord> unwritten = LongStream.of(7, 8)
                .mapToObj(offset -> new ConsumerRecord(busy, new LogRecord(offset, 0, null, null, List.of()), 0))
                .toList();

        assertThat(GroupRun.nextOffsets(positions.keySet(), positions::get, unwritten))
                .isEqualTo(Map.of(idle, 40L, busy, 7L));
    }
}
