package com.example;

import io.tidemark.client.ClientBuilder;
import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.CommitUnknownException;
import io.tidemark.client.producer.TransactionFailedException;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.client.typed.TypedProducer;
import io.tidemark.client.typed.TypedRecord;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes exactly one invoice for each order. After an exception, close it and start another: no order is lost or repeated. */
public final class Invoices implements AutoCloseable {
    private final TypedConsumer<String, String> consumer;
    private final TypedProducer<String, String> producer;

    /** @param instance differs between running instances, and stays the same across restarts */
    public Invoices(String bootstrap, String instance) {
        ClientBuilder tidemark = Tidemark.builder()
                .bootstrap(bootstrap)
                .group("invoicing")
                .set("enable.auto.commit", false)
                .set("isolation.level", "read_committed")
                .set("transactional.id", "invoicing-" + instance);
        consumer = tidemark.consumer(Serdes.string(), Serdes.string());
        producer = tidemark.producer(Serdes.string(), Serdes.string());
    }

    public void start() {
        producer.initTransactions();
        consumer.subscribe(List.of("orders"));
    }

    /** Processes one poll in one transaction, and returns the number of invoices that it committed. */
    public int processNext() {
        List<TypedRecord<String, String>> orders = consumer.poll(Duration.ofSeconds(1));
        if (orders.isEmpty()) {
            return 0;
        }
        producer.beginTransaction();
        try {
            for (TypedRecord<String, String> order : orders) {
                // The commit reports a failed send.
                var unused = producer.send("invoices", order.key(), "invoice for " + order.value());
            }
            producer.sendOffsetsToTransaction(consumer.positions(), consumer.groupMembership());
            commit();
            return orders.size();
        } catch (TransactionFailedException e) {
            System.err.println("retrying: " + e.getMessage());
            producer.abortTransaction();
            Map<TopicPartition, Long> firsts = new HashMap<>();
            orders.forEach(order -> firsts.putIfAbsent(order.partition(), order.offset()));
            firsts.forEach(consumer::seek);
            return 0;
        }
    }

    private void commit() {
        while (true) {
            try {
                producer.commitTransaction();
                return;
            } catch (CommitUnknownException e) {
                if (!e.canRepeat() || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        producer.close();
        consumer.close();
    }

    public static void main(String[] args) {
        try (Invoices invoices = new Invoices(args[0], args[1])) {
            invoices.start();
            while (!Thread.currentThread().isInterrupted()) {
                invoices.processNext();
            }
        }
    }
}
