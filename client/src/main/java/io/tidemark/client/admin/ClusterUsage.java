package io.tidemark.client.admin;

import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientUsage;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Which clients use the brokers, and which are throttled.
 *
 * @param byBroker the figures of the brokers that gave them, by id
 * @param missing why each other broker gave none, by id
 */
public record ClusterUsage(SortedMap<Integer, BrokerUsage> byBroker, SortedMap<Integer, String> missing) {
    public ClusterUsage {
        byBroker = Collections.unmodifiableSortedMap(new TreeMap<>(byBroker));
        missing = Collections.unmodifiableSortedMap(new TreeMap<>(missing));
    }

    /**
     * One client on one or more brokers.
     *
     * @param usage the sum over these brokers, but its throttled percentage is that of the broker where it is highest
     * @param brokers their ids, ascending
     */
    public record Row(ClientUsage usage, List<Integer> brokers) {
        public Row {
            brokers = List.copyOf(brokers);
        }

        private Row plus(Row other) {
            ClientUsage more = other.usage;
            return new Row(
                    new ClientUsage(
                            usage.user(),
                            usage.host(),
                            usage.clientId(),
                            usage.bytesInPerSecond() + more.bytesInPerSecond(),
                            usage.bytesOutPerSecond() + more.bytesOutPerSecond(),
                            usage.requestsPerSecond() + more.requestsPerSecond(),
                            usage.requestPercentage() + more.requestPercentage(),
                            Math.max(usage.throttledPercentage(), more.throttledPercentage()),
                            union(usage.throttledBy(), more.throttledBy())),
                    union(brokers, other.brokers));
        }

        private static <T extends Comparable<T>> List<T> union(List<T> one, List<T> other) {
            return Stream.concat(one.stream(), other.stream())
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /** What rows are sorted by, the largest first. */
    public enum Order {
        /** Bytes in and out together. */
        BYTES,
        IN,
        OUT,
        REQUESTS,
        /** The time spent handling requests. */
        TIME,
        THROTTLED;

        private Comparator<Row> comparator() {
            ToDoubleFunction<ClientUsage> bytes = usage -> usage.bytesInPerSecond() + usage.bytesOutPerSecond();
            ToDoubleFunction<ClientUsage> figure = switch (this) {
                case BYTES -> bytes;
                case IN -> ClientUsage::bytesInPerSecond;
                case OUT -> ClientUsage::bytesOutPerSecond;
                case REQUESTS -> ClientUsage::requestsPerSecond;
                case TIME -> ClientUsage::requestPercentage;
                case THROTTLED -> ClientUsage::throttledPercentage;
            };
            return Comparator.comparing(
                    Row::usage,
                    Comparator.comparingDouble(figure)
                            .thenComparingDouble(bytes)
                            .reversed()
                            .thenComparing(ClientUsage::user)
                            .thenComparing(ClientUsage::host)
                            .thenComparing(ClientUsage::clientId));
        }
    }

    /** One row for each client. */
    public List<Row> summed(Order order) {
        Map<List<String>, Row> byClient = new LinkedHashMap<>();
        rows().forEach(row ->
                byClient.merge(List.of(row.usage.user(), row.usage.host(), row.usage.clientId()), row, Row::plus));
        return byClient.values().stream().sorted(order.comparator()).toList();
    }

    /** One row for each client on each broker, which is what a quota limits. */
    public List<Row> perBroker(Order order) {
        return rows().sorted(order.comparator()).toList();
    }

    private Stream<Row> rows() {
        return byBroker.entrySet().stream()
                .flatMap(broker ->
                        broker.getValue().clients().stream().map(client -> new Row(client, List.of(broker.getKey()))));
    }
}
