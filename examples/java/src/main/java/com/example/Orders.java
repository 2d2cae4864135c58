package com.example;

import io.tidemark.client.ClientBuilder;
import io.tidemark.client.Tidemark;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.client.typed.TypedProducer;
import io.tidemark.client.typed.TypedRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Writes to the topic "orders", and reads it in a group and from its start. */
public final class Orders {
    private final ClientBuilder tidemark;

    public Orders(String bootstrap) {
        tidemark = Tidemark.builder()
                .bootstrap(bootstrap)
                .clientId("shop")
                .group("billing")
                .set("enable.auto.commit", false);
    }

    /** Returns when the order is acknowledged. A real application keeps one producer open for all its sends. */
    public void place(String customer, String item) {
        try (TypedProducer<String, String> producer = tidemark.producer(Serdes.string(), Serdes.string())) {
            producer.send("orders", customer, item).join();
        }
    }

    /** Waits for orders that the group has not seen, and commits after processing them. */
    public List<String> billNext() {
        List<String> bills = new ArrayList<>();
        try (TypedConsumer<String, String> consumer = tidemark.consumer(Serdes.string(), Serdes.string())) {
            consumer.onUnreadable(failure -> System.err.println("skipped: " + failure.getMessage()));
            consumer.subscribe(List.of("orders"));
            while (bills.isEmpty()) {
                for (TypedRecord<String, String> order : consumer.poll(Duration.ofSeconds(1))) {
                    bills.add(order.key() + " pays for " + order.value());
                }
            }
            consumer.commit();
        }
        return bills;
    }

    /** Reads the whole topic, outside the group. */
    public List<String> history() {
        try (TypedConsumer<String, String> consumer = tidemark.consumer(Serdes.string(), Serdes.string())) {
            return consumer.readFromStart("orders").map(TypedRecord::value).toList();
        }
    }

    public static void main(String[] args) {
        Orders orders = new Orders(args[0]);
        orders.place("customer-1", "tea");
        System.out.println("billed: " + orders.billNext());
        System.out.println("history: " + orders.history());
    }
}
