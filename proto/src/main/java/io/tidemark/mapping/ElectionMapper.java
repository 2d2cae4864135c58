package io.tidemark.mapping;

import io.tidemark.model.ElectionResult;
import io.tidemark.model.ElectionType;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.ElectLeadersRequest;
import io.tidemark.wire.v1.ElectLeadersResponse;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Operators' elections between values and messages. */
public final class ElectionMapper {
    private static final int MAX_PARTITIONS = 100_000;

    private ElectionMapper() {}

    /** The request for an election. */
    public static ElectLeadersRequest.Builder toWire(ElectionType type, Collection<TopicPartition> partitions) {
        return ElectLeadersRequest.newBuilder()
                .setType(ElectLeadersRequest.Type.valueOf("TYPE_" + type))
                .addAllPartitions(partitions.stream().map(AdminMapper::toWire).toList());
    }

    /** The controller's answer. */
    public static ElectLeadersResponse toWire(List<ElectionResult> results) {
        ElectLeadersResponse.Builder wire = ElectLeadersResponse.newBuilder();
        for (ElectionResult each : results) {
            wire.addResultsBuilder()
                    .setPartition(AdminMapper.toWire(each.partition()))
                    .setOutcome(ElectLeadersResponse.Outcome.valueOf("OUTCOME_" + each.outcome()))
                    .setLeader(each.leader())
                    .setDetail(each.detail());
        }
        return wire.build();
    }

    /** Which election is asked for. */
    public static ElectionType type(ElectLeadersRequest wire) {
        return switch (wire.getType()) {
            case TYPE_PREFERRED -> ElectionType.PREFERRED;
            case TYPE_UNCLEAN -> ElectionType.UNCLEAN;
            default -> throw new IllegalArgumentException("the election type must be preferred or unclean");
        };
    }

    /** Where it is asked for. */
    public static SortedSet<TopicPartition> partitions(ElectLeadersRequest wire) {
        if (wire.getPartitionsCount() > MAX_PARTITIONS) {
            throw new IllegalArgumentException("an election is for at most " + MAX_PARTITIONS + " partitions");
        }
        return new TreeSet<>(
                wire.getPartitionsList().stream().map(AdminMapper::fromWire).toList());
    }

    /** What an answer without an error says. */
    public static List<ElectionResult> fromWire(ElectLeadersResponse wire) {
        return wire.getResultsList().stream()
                .map(each -> new ElectionResult(
                        AdminMapper.fromWire(each.getPartition()),
                        NewerConstants.constant(each.getOutcome(), ElectionResult.Outcome.IMPOSSIBLE),
                        each.getLeader(),
                        each.getDetail()))
                .toList();
    }
}
