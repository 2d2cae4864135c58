package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.OffsetLookup;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OffsetsApiTest {
    private static final TopicPartition PARTITION = new TopicPartition("a", 0);
    private static final OffsetLookup INVALID = new OffsetLookup.Refused(ErrorCode.INVALID_REQUEST, -1, -1);

    /** Each port returns what it was asked for as the offset. */
    private final OffsetsApi api = new OffsetsApi(
            (partition, topicId, which, epoch) -> new OffsetLookup.Found(which.ordinal(), epoch),
            (questions, isWanted, callback) -> callback.accept(questions.stream()
                    .<OffsetLookup>map(question -> new OffsetLookup.Found(question.timestampMs(), 3))
                    .toList()),
            (partition, epoch, known) -> new OffsetLookup.Found(epoch, known));

    // The client id is spelled out, since the links of released brokers send it.
    @Test
    void shouldGiveOnlyALinkTheLogEndForAMirrorsOwnEpoch() {
        OffsetLookup open = new OffsetLookup.Found(Long.MAX_VALUE, 7);
        OffsetLookup logEnd = new OffsetLookup.Found(20, 7);
        OffsetsApi mirror = new OffsetsApi(null, null, new EpochEndsPort() {
            @Override
            public OffsetLookup endOf(TopicPartition partition, int epoch, int clientLeaderEpoch) {
                return open;
            }

            @Override
            public OffsetLookup logEndIn(TopicPartition partition, int leaderEpoch) {
                return logEnd;
            }
        });
        Caller link = Caller.ANONYMOUS.withClientId("tidemark-mirror");

        assertThat(mirror.endOfEpoch(link, PARTITION, 7, 7)).isEqualTo(logEnd);
        assertThat(mirror.endOfEpoch(link, PARTITION, 6, 7)).isEqualTo(open);
        assertThat(mirror.endOfEpoch(Caller.ANONYMOUS, PARTITION, 7, 7)).isEqualTo(open);
    }

    // Fails if: a negative time is taken for the search for the largest timestamp
    @Test
    void shouldSearchForTheLargestTimestampOnlyWhenAskedTo() {
        List<OffsetLookup> found = new ArrayList<>();

        api.list(
                Caller.ANONYMOUS,
                List.of(
                        new OffsetQuery(PARTITION, null, 3, OffsetQuery.Position.MAX_TIMESTAMP, 77),
                        new OffsetQuery(PARTITION, null, 3, OffsetQuery.Position.TIMESTAMP, -1),
                        new OffsetQuery(PARTITION, null, 3, OffsetQuery.Position.TIMESTAMP, 77)),
                () -> true,
                found::addAll);

        assertThat(found)
                .containsExactly(
                        new OffsetLookup.Found(TimeOffsetsPort.Question.LARGEST, 3),
                        INVALID,
                        new OffsetLookup.Found(77, 3));
    }

    @Test
    void shouldLookUpTheEndOfAnEpochUnlessTheClientsEpochIsOutOfRange() {
        assertThat(api.endOfEpoch(Caller.ANONYMOUS, PARTITION, 5, 8)).isEqualTo(new OffsetLookup.Found(5, 8));
        assertThat(api.endOfEpoch(Caller.ANONYMOUS, PARTITION, 5, -2)).isEqualTo(INVALID);
    }
}
