package io.tidemark.cli.tier;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Survey;
import io.tidemark.cli.support.Units;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerReplicas.Replica;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.tier.BrokerTier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What {@code tier status} shows. Pure. */
record StatusReport(List<StoreRow> brokers, List<Row> partitions, List<BrokerTier.Purge> purges) {
    private static final Listing<Row> PARTITIONS = Listing.<Row>of(Row::json, row -> PartitionName.of(row.name))
            .text("PARTITION", row -> PartitionName.of(row.name))
            .amount("LEADER", row -> row.leader < 0 ? "none" : Integer.toString(row.leader))
            .text("STATE", Row::state)
            .amount("START", row -> cell(row.open().map(BrokerTier.Partition::logStartOffset), String::valueOf))
            .amount("LOCAL START", row -> cell(row.localStart(), String::valueOf))
            .amount("TIER END", row -> cell(row.open().map(BrokerTier.Partition::endOffset), String::valueOf))
            .amount("END", row -> cell(row.copy.map(Replica::logEndOffset), String::valueOf))
            .amount("LOCAL", row -> cell(row.copy.map(Replica::sizeBytes), Units::bytes))
            .amount("TIERED", row -> cell(row.open().map(BrokerTier.Partition::storedBytes), Units::bytes))
            .amount("LAG", row -> cell(row.tier.map(BrokerTier.Partition::lagBytes), Units::bytes))
            .amount("FOR", row -> cell(row.tier.map(tier -> tier.lag().toSeconds()), Units::seconds))
            .text("REASON", Row::reason);
    private static final Listing<BrokerTier.Purge> PURGES = Listing.<BrokerTier.Purge>of(
                    StatusReport::json, purge -> purge.topicId().toString())
            .text("PENDING PURGE", purge -> TierFormat.orDash(purge.topic()))
            .text("TOPIC ID", purge -> purge.topicId().toString())
            .amount("AGE", purge -> Units.seconds(purge.age().toSeconds()));

    /** A tiered partition, and what its leader says. */
    record Row(TopicPartition name, int leader, Optional<BrokerTier.Partition> tier, Optional<Replica> copy) {
        String state() {
            return tier.map(BrokerTier.Partition::state).orElse(TierFormat.UNKNOWN);
        }

        String reason() {
            return tier.map(BrokerTier.Partition::reason)
                    .orElse(leader < 0 ? "it has no leader" : "its leader does not report it");
        }

        private Optional<BrokerTier.Partition> open() {
            return tier.filter(known -> known.endOffset() >= 0);
        }

        private Optional<Long> localStart() {
            return copy.flatMap(Replica::tier).map(BrokerReplicas.Tier::localStartOffset);
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("topic", name.topic());
            json.addProperty("partition", name.partition());
            json.addProperty("leader", leader);
            json.addProperty("state", state());
            json.addProperty("reason", reason());
            json.addProperty(
                    "logStartOffset",
                    open().map(BrokerTier.Partition::logStartOffset).orElse(null));
            json.addProperty("localStartOffset", localStart().orElse(null));
            json.addProperty(
                    "tierEndOffset", open().map(BrokerTier.Partition::endOffset).orElse(null));
            json.addProperty("logEndOffset", copy.map(Replica::logEndOffset).orElse(null));
            json.addProperty("localBytes", copy.map(Replica::sizeBytes).orElse(null));
            json.addProperty(
                    "tieredBytes", open().map(BrokerTier.Partition::storedBytes).orElse(null));
            json.addProperty(
                    "lagBytes", tier.map(BrokerTier.Partition::lagBytes).orElse(null));
            json.addProperty("lagMs", tier.map(known -> known.lag().toMillis()).orElse(null));
            return json;
        }
    }

    /** A broker that was cut off may still take itself for a leader. */
    private record At(int broker, TopicPartition partition) {}

    static StatusReport of(Metadata metadata, Survey<BrokerTier> tiers, Map<Integer, BrokerReplicas> replicas) {
        Map<At, BrokerTier.Partition> led = new HashMap<>();
        tiers.responses()
                .forEach((id, broker) ->
                        broker.partitions().forEach(each -> led.put(new At(id, each.partition()), each)));
        Map<At, Replica> copies = new HashMap<>();
        replicas.forEach((id, broker) ->
                broker.replicas().forEach(each -> copies.put(new At(id, each.partition()), each)));
        List<Row> rows = new ArrayList<>();
        for (Metadata.Topic topic : metadata.topics().values()) {
            for (Metadata.Partition partition : topic.partitions().values()) {
                At at = new At(partition.leader(), new TopicPartition(topic.name(), partition.partition()));
                if (topic.isTiered() || led.containsKey(at)) {
                    rows.add(new Row(
                            at.partition,
                            at.broker,
                            Optional.ofNullable(led.get(at)),
                            Optional.ofNullable(copies.get(at))));
                }
            }
        }
        return new StatusReport(
                StoreRow.of(tiers),
                rows,
                tiers.responses().values().stream()
                        .flatMap(broker -> broker.purges().stream())
                        .toList());
    }

    void print(Output out) {
        JsonObject json = new JsonObject();
        json.add("brokers", TierFormat.array(brokers, StoreRow::json));
        json.add("partitions", TierFormat.array(partitions, Row::json));
        json.add("purges", TierFormat.array(purges, StatusReport::json));
        if (out.isForPrograms()) {
            out.tree(json, List.of(), PARTITIONS, partitions);
            return;
        }
        out.list(StoreRow.LISTING, brokers);
        out.remark("");
        if (partitions.isEmpty()) {
            out.remark("no tiered partitions");
        } else {
            out.list(PARTITIONS, partitions);
        }
        if (!purges.isEmpty()) {
            out.remark("");
            out.list(PURGES, purges);
        }
    }

    private static JsonObject json(BrokerTier.Purge purge) {
        JsonObject json = new JsonObject();
        json.addProperty("topicId", purge.topicId().toString());
        json.addProperty("topic", purge.topic());
        json.addProperty("generation", purge.generation());
        json.addProperty("ageMs", purge.age().toMillis());
        return json;
    }

    private static String cell(Optional<Long> value, Function<Long, String> text) {
        return value.map(text).orElse("-");
    }
}
