package io.tidemark.server.kafka.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages.Batch;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages.Partition;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages.Topic;
import io.tidemark.model.TopicId;
import io.tidemark.server.api.PartError;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The partitions that one request names, with their acknowledgements as ranges of one type. Pure. */
final class Acknowledgements {
    /** Of one request. A range can take one byte on the wire, and forty on the heap. */
    static final int MAX_RANGES = WireReader.MAX_ELEMENTS;

    /** By their numbers on the wire. */
    private static final List<Acknowledgement.Type> TYPES = List.of(
            Acknowledgement.Type.GAP,
            Acknowledgement.Type.ACCEPT,
            Acknowledgement.Type.RELEASE,
            Acknowledgement.Type.REJECT,
            Acknowledgement.Type.RENEW);

    final SortedSet<PartitionId> named = new TreeSet<>();
    final SortedMap<PartitionId, List<Acknowledgement>> valid = new TreeMap<>();

    /** None of these partitions' acknowledgements is applied. */
    final SortedMap<PartitionId, PartError> invalid = new TreeMap<>();

    private final boolean mayRenew;
    private int ranges;

    Acknowledgements(List<Topic> topics, boolean mayRenew) {
        this.mayRenew = mayRenew;
        for (Topic topic : topics) {
            for (Partition partition : topic.partitions()) {
                PartitionId id = new PartitionId(TopicId.of(topic.topicId()), partition.partitionIndex());
                named.add(id);
                partition.acknowledgementBatches().forEach(batch -> add(id, batch));
            }
        }
        valid.keySet().removeAll(invalid.keySet());
    }

    private void add(PartitionId id, Batch batch) {
        String objection = split(batch, valid.computeIfAbsent(id, first -> new ArrayList<>()));
        if (objection != null) {
            invalid.putIfAbsent(id, PartError.invalid(objection));
        }
    }

    /** Returns what is wrong with the batch, or null. The request layer checks the order of the ranges. */
    private @Nullable String split(Batch batch, List<Acknowledgement> into) {
        List<Integer> types = batch.acknowledgeTypes();
        int count = types.size();
        if (count == 0 || (count > 1 && batch.lastOffset() - batch.firstOffset() != count - 1)) {
            return "an acknowledged range needs one type, or one for each offset";
        }
        int start = 0;
        for (int end = 1; end <= count; end++) {
            int type = types.get(start);
            if (end < count && types.get(end) == type) {
                continue;
            }
            if (type < 0 || type >= TYPES.size()) {
                return "unknown acknowledge type " + type;
            }
            if (TYPES.get(type) == Acknowledgement.Type.RENEW && !mayRenew) {
                return "a renewal needs version 2 of the request, with IsRenewAck";
            }
            if (++ranges > MAX_RANGES) {
                return "the request acknowledges more than " + MAX_RANGES + " ranges";
            }
            long last = end == count ? batch.lastOffset() : batch.firstOffset() + end - 1;
            into.add(new Acknowledgement(batch.firstOffset() + start, last, TYPES.get(type)));
            start = end;
        }
        return null;
    }
}
