package io.tidemark.server.api.mapping;

import io.tidemark.groups.ShareTotals;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.TopicId;
import io.tidemark.server.lag.Lag;
import io.tidemark.server.lag.LeaderLags;
import io.tidemark.server.lag.Position;
import io.tidemark.server.lag.QueueLag;
import io.tidemark.wire.internal.v1.MeasureLagRequest;
import io.tidemark.wire.internal.v1.MeasureLagResponse;
import io.tidemark.wire.v1.PartitionLag;
import io.tidemark.wire.v1.QueueCounts;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Positions and their lag, between values and messages. */
public final class LagMapper {
    private LagMapper() {}

    public static MeasureLagRequest toWire(List<Position> positions, Duration readTime) {
        MeasureLagRequest.Builder request = MeasureLagRequest.newBuilder().setReadTimeMs((int) readTime.toMillis());
        positions.forEach(each -> request.addPositionsBuilder()
                .setPartition(AdminMapper.toWire(each.partition()))
                .setTopicId(each.topicId().toString())
                .setOffset(each.offset())
                .setLeaderEpoch(each.leaderEpoch()));
        return request.build();
    }

    /** @throws IllegalArgumentException if a position is malformed, or if there are too many */
    public static List<Position> positions(MeasureLagRequest request) {
        if (request.getPositionsCount() > LeaderLags.MAX_POSITIONS) {
            throw new IllegalArgumentException("a request may have at most " + LeaderLags.MAX_POSITIONS + " positions");
        }
        return request.getPositionsList().stream()
                .map(each -> new Position(
                        AdminMapper.fromWire(each.getPartition()),
                        TopicId.parse(each.getTopicId()),
                        each.getOffset(),
                        each.hasLeaderEpoch() ? each.getLeaderEpoch() : -1))
                .toList();
    }

    public static PartitionLag toWire(Position position, Lag lag) {
        return PartitionLag.newBuilder()
                .setPartition(AdminMapper.toWire(position.partition()))
                .setError(ErrorCodes.toWire(lag.error()))
                .setCommittedOffset(position.offset())
                .setLogStartOffset(lag.logStartOffset())
                .setHighWatermark(lag.highWatermark())
                .setLagRecords(lag.records())
                .setLagMs(lag.ageMs())
                .build();
    }

    public static PartitionLag toWire(QueueLag queue) {
        return toWire(queue.progress().position(), queue.lag()).toBuilder()
                .setQueue(toWire(queue.progress().totals()))
                .build();
    }

    public static QueueCounts toWire(ShareTotals counts) {
        return QueueCounts.newBuilder()
                .setHeld(counts.held())
                .setDelayed(counts.delayed())
                .setPendingDeadLetters(counts.dead())
                .setGivenUp(counts.givenUp())
                .build();
    }

    public static List<Lag> fromWire(MeasureLagResponse response) {
        return IntStream.range(0, response.getLagsCount())
                .mapToObj(i -> fromWire(
                        response.getLags(i),
                        i < response.getCopiedEndsCount() ? response.getCopiedEnds(i) : Lag.UNKNOWN,
                        i < response.getEpochEndsCount() ? response.getEpochEnds(i) : Lag.UNKNOWN))
                .toList();
    }

    private static Lag fromWire(PartitionLag lag, long copiedEnd, long epochEnd) {
        return new Lag(
                ErrorCodes.fromWire(lag.getError()),
                lag.getLogStartOffset(),
                lag.getHighWatermark(),
                lag.getLagRecords(),
                lag.getLagMs(),
                copiedEnd,
                epochEnd);
    }
}
