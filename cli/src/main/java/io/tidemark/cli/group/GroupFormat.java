package io.tidemark.cli.group;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.QueueCounts;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Table cells and JSON that several group commands print. */
public final class GroupFormat {
    /** What to say of a list whose leaders were not checked. */
    public static final String LEADERS_UNCHECKED =
            "groups without a live coordinator are not listed; to detect them, this principal needs DESCRIBE on topic __consumer_offsets";

    static final String NONE = "-";

    private GroupFormat() {}

    /** Users' text as a table cell. */
    static String text(String text) {
        return text.isEmpty() ? NONE : text;
    }

    static String number(@Nullable Long number) {
        return number == null ? NONE : number.toString();
    }

    /** As {@code orders/0,1 payments/3}. */
    static String partitions(Collection<TopicPartition> partitions) {
        SortedMap<String, StringJoiner> byTopic = new TreeMap<>();
        partitions.forEach(each -> byTopic.computeIfAbsent(
                        each.topic(), topic -> new StringJoiner(",", topic + "/", ""))
                .add(Integer.toString(each.partition())));
        return text(byTopic.values().stream().map(StringJoiner::toString).collect(Collectors.joining(" ")));
    }

    static JsonObject json(GroupDescription.Summary group) {
        JsonObject json = new JsonObject();
        json.addProperty("group", group.group());
        json.addProperty("state", Output.word(group.state()));
        json.addProperty("protocol", Output.word(group.protocol()));
        json.addProperty("protocolType", group.protocolType());
        return json;
    }

    static JsonObject json(TopicPartition partition) {
        JsonObject json = new JsonObject();
        json.addProperty("topic", partition.topic());
        json.addProperty("partition", partition.partition());
        return json;
    }

    /** With the keys of an export. */
    static JsonObject json(GroupOffset offset) {
        JsonObject json = json(offset.partition());
        json.addProperty("offset", offset.offset());
        json.addProperty("topicId", offset.topicId());
        json.addProperty("metadata", offset.metadata());
        return json;
    }

    static void add(JsonObject json, QueueCounts counts) {
        json.addProperty("held", counts.held());
        json.addProperty("delayed", counts.delayed());
        json.addProperty("pendingDeadLetters", counts.pendingDeadLetters());
        json.addProperty("givenUp", counts.givenUp());
    }

    /** @param counts is empty for a row that is not of a queue */
    static <T> Listing<T> withCounts(Listing<T> listing, Function<T, Optional<QueueCounts>> counts) {
        return listing.amount("HELD", row -> count(counts.apply(row).map(QueueCounts::held)))
                .amount("DELAYED", row -> count(counts.apply(row).map(QueueCounts::delayed)))
                .amount("GIVEN UP", row -> count(counts.apply(row).map(QueueCounts::givenUp)));
    }

    private static String count(Optional<Long> count) {
        return number(count.orElse(null));
    }

    static <T> JsonArray array(Collection<T> items, Function<T, JsonElement> json) {
        JsonArray array = new JsonArray();
        items.forEach(item -> array.add(json.apply(item)));
        return array;
    }
}
