package io.tidemark.cli.group;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.client.group.CommittedOffset;
import org.jspecify.annotations.Nullable;

/**
 * A planned change of a committed offset. Pure.
 *
 * @param wanted what the user asked for
 * @param before null if the group has no offset in the partition
 * @param start the log start offset
 * @param end the high watermark
 */
record OffsetChange(GroupOffset wanted, @Nullable Long before, long start, long end) {
    /** The wanted offset, clamped to the log's range. */
    long after() {
        return Math.max(start, Math.min(end, wanted.offset()));
    }

    /** Without a leader epoch, which would be wrong for an edited offset or another cluster. */
    CommittedOffset commit() {
        return new CommittedOffset(wanted.topicId(), after(), -1, wanted.metadata(), 0);
    }

    String name() {
        return PartitionName.of(wanted.partition());
    }

    /** Empty unless the offset was clamped. */
    String clamping() {
        if (after() == wanted.offset()) {
            return "";
        }
        return name() + ": offset " + wanted.offset() + " is outside the log; clamped to its "
                + (wanted.offset() < start ? "start, " : "end, ") + after();
    }

    JsonObject json() {
        JsonObject json = GroupFormat.json(wanted.partition());
        json.addProperty("before", before);
        json.addProperty("after", after());
        json.addProperty("requested", wanted.offset());
        json.addProperty("clamped", after() != wanted.offset());
        json.addProperty("logStartOffset", start);
        json.addProperty("highWatermark", end);
        return json;
    }
}
