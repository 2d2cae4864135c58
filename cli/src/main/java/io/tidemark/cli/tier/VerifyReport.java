package io.tidemark.cli.tier;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.TierCheck.Damage;
import java.util.List;
import java.util.function.ToLongFunction;

/** What {@code tier verify} found. Pure. */
record VerifyReport(boolean quick, List<Row> rows) {
    /** Of one partition's orphans, and of its damage, a table shows this many. */
    private static final int SHOWN = 20;

    private static final Listing<Row> LISTING = Listing.<Row>of(Row::json, Row::name)
            .text("PARTITION", Row::name)
            .number("START OFFSET", row -> row.stored.records().startOffset())
            .number("END OFFSET", row -> row.stored.records().endOffset())
            .number("PARTS", Row::parts)
            .amount("READ", row -> Units.bytes(row.bytesRead))
            .number("DAMAGED", row -> row.damage.size())
            .number("ORPHANS", row -> row.orphans.size());

    /** @param topic empty if it is not known */
    record Row(
            String topic,
            StoredPartition stored,
            int parts,
            long bytesRead,
            List<Damage> damage,
            List<String> orphans) {
        String name() {
            return (topic.isEmpty() ? stored.topicId().toString() : topic) + "/" + stored.partition();
        }

        Row withOrphans(List<String> keys) {
            return new Row(topic, stored, parts, bytesRead, damage, keys);
        }

        private JsonObject json() {
            JsonArray keys = new JsonArray();
            orphans.forEach(keys::add);
            JsonObject json = new JsonObject();
            json.addProperty("topic", topic.isEmpty() ? null : topic);
            json.addProperty("topicId", stored.topicId().toString());
            json.addProperty("partition", stored.partition());
            json.addProperty("startOffset", stored.records().startOffset());
            json.addProperty("endOffset", stored.records().endOffset());
            json.addProperty("parts", parts);
            json.addProperty("bytesRead", bytesRead);
            json.add("damage", TierFormat.array(damage, VerifyReport::json));
            json.addProperty("orphans", orphans.size());
            json.add("orphanKeys", keys);
            return json;
        }
    }

    boolean isOk() {
        return rows.stream().allMatch(row -> row.damage.isEmpty());
    }

    void print(Output out) {
        long damaged = sum(row -> row.damage.size());
        long orphans = sum(row -> row.orphans.size());
        JsonObject json = new JsonObject();
        json.addProperty("ok", isOk());
        json.addProperty("quick", quick);
        json.addProperty("damaged", damaged);
        json.addProperty("orphans", orphans);
        json.add("partitions", TierFormat.array(rows, Row::json));
        out.tree(json, List.of(), LISTING, rows);
        for (Row row : rows) {
            list(
                    out,
                    row,
                    "damaged: ",
                    row.damage.stream()
                            .map(each -> each.key() + ": " + each.problem())
                            .toList());
        }
        rows.forEach(row -> list(out, row, "orphan: ", row.orphans));
        out.remark("partitions: " + rows.size() + ", parts: " + sum(Row::parts) + ", damaged: " + damaged
                + ", orphans: " + orphans + (quick ? "; batches were not read" : ""));
        if (orphans > 0) {
            out.remark("orphans cost only space; a leader's sweep deletes those of its partition");
        }
    }

    private static void list(Output out, Row row, String label, List<String> lines) {
        lines.stream().limit(SHOWN).forEach(line -> out.remark(label + line));
        if (lines.size() > SHOWN) {
            out.remark(label + (lines.size() - SHOWN) + " more in " + row.name() + "; -o json lists them");
        }
    }

    private long sum(ToLongFunction<Row> count) {
        return rows.stream().mapToLong(count).sum();
    }

    private static JsonObject json(Damage damage) {
        JsonObject json = new JsonObject();
        json.addProperty("key", damage.key());
        json.addProperty("problem", damage.problem());
        return json;
    }
}
