package io.tidemark.cli.tier;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.model.tier.StoredPartition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.function.Function;

/** What several commands print in the same way. Pure. */
final class TierFormat {
    /** The state of a broker that does not respond, and of what it leads. */
    static final String UNKNOWN = "unknown";

    static final Listing<StoredPartition> PARTITIONS = Listing.<StoredPartition>of(
                    TierFormat::json, row -> row.topicId() + "/" + row.partition())
            .number("PARTITION", StoredPartition::partition)
            .text("STATE", row -> Output.word(row.state()))
            .number("START OFFSET", row -> row.records().startOffset())
            .number("END OFFSET", row -> row.records().endOffset())
            .amount("SIZE", row -> Units.bytes(row.records().sizeBytes()))
            .text("LAST UPLOAD", row -> time(row.records().lastUploadMs()));

    private TierFormat() {}

    static JsonObject json(StoredPartition partition) {
        StoredPartition.Records records = partition.records();
        JsonObject json = new JsonObject();
        json.addProperty("partition", partition.partition());
        json.addProperty("state", Output.word(partition.state()));
        json.addProperty("startOffset", records.startOffset());
        json.addProperty("endOffset", records.endOffset());
        json.addProperty("sizeBytes", records.sizeBytes());
        json.addProperty("lastUploadMs", records.lastUploadMs() < 0 ? null : records.lastUploadMs());
        return json;
    }

    static <T> JsonArray array(Collection<T> items, Function<T, JsonObject> json) {
        JsonArray array = new JsonArray();
        items.forEach(item -> array.add(json.apply(item)));
        return array;
    }

    static String time(long epochMs) {
        return epochMs < 0
                ? "-"
                : Instant.ofEpochMilli(epochMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
