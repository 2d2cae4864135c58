package io.tidemark.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A registered broker: the content of {@code /brokers/ids/<id>} together with what ZooKeeper and the controller add.
 *
 * @param id broker id
 * @param brokerEpoch creation id (czxid) of the registration node: it fences requests, nothing else
 * @param processNonce random number of the process, by which {@code Identify} recognises it
 * @param client where clients connect
 * @param peer where brokers and the controller connect
 * @param http metrics and health
 * @param rack failure domain, or empty
 * @param directoryIds identities of its log directories, sorted
 * @param continuesEpoch the last broker epoch whose logs this registration can prove to hold, or -1
 * @param capacity what it can take; the only part that changes while the registration lasts
 * @param kafka where Kafka clients connect, at its first such listener; empty if it has none
 * @param maxFormat the highest {@link StorageFormat} that it supports
 * @param kafkaListeners all its Kafka listeners by name, sorted; empty if it names none, or an older controller passed it on
 * @param hasStore whether it has a store for tiered topics
 */
public record BrokerRegistration(
        int id,
        long brokerEpoch,
        long processNonce,
        Endpoint client,
        Endpoint peer,
        Endpoint http,
        String rack,
        List<String> directoryIds,
        long continuesEpoch,
        BrokerCapacity capacity,
        Optional<Endpoint> kafka,
        int maxFormat,
        Map<String, Endpoint> kafkaListeners,
        boolean hasStore) {
    /** The value of {@link #continuesEpoch} when nothing is proven. */
    public static final long PROVES_NOTHING = -1;

    /** What a Kafka listener is called that has no name in the broker's file. */
    public static final String DEFAULT_KAFKA_LISTENER = "KAFKA";

    public BrokerRegistration {
        directoryIds = List.copyOf(directoryIds);
        kafkaListeners = Collections.unmodifiableMap(new TreeMap<>(kafkaListeners));
    }

    /** One without a store. */
    public BrokerRegistration(
            int id,
            long brokerEpoch,
            long processNonce,
            Endpoint client,
            Endpoint peer,
            Endpoint http,
            String rack,
            List<String> directoryIds,
            long continuesEpoch,
            BrokerCapacity capacity,
            Optional<Endpoint> kafka,
            int maxFormat,
            Map<String, Endpoint> kafkaListeners) {
        this(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                kafka,
                maxFormat,
                kafkaListeners,
                false);
    }

    /** One whose Kafka listener has no name. */
    public BrokerRegistration(
            int id,
            long brokerEpoch,
            long processNonce,
            Endpoint client,
            Endpoint peer,
            Endpoint http,
            String rack,
            List<String> directoryIds,
            long continuesEpoch,
            BrokerCapacity capacity,
            Optional<Endpoint> kafka,
            int maxFormat) {
        this(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                kafka,
                maxFormat,
                Map.of());
    }

    /** One that supports only the first storage format. */
    public BrokerRegistration(
            int id,
            long brokerEpoch,
            long processNonce,
            Endpoint client,
            Endpoint peer,
            Endpoint http,
            String rack,
            List<String> directoryIds,
            long continuesEpoch,
            BrokerCapacity capacity,
            Optional<Endpoint> kafka) {
        this(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                kafka,
                StorageFormat.FIRST);
    }

    /** One without a listener for Kafka clients. */
    public BrokerRegistration(
            int id,
            long brokerEpoch,
            long processNonce,
            Endpoint client,
            Endpoint peer,
            Endpoint http,
            String rack,
            List<String> directoryIds,
            long continuesEpoch,
            BrokerCapacity capacity) {
        this(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                Optional.empty());
    }

    /** One that publishes no capacity. */
    public BrokerRegistration(
            int id,
            long brokerEpoch,
            long processNonce,
            Endpoint client,
            Endpoint peer,
            Endpoint http,
            String rack,
            List<String> directoryIds,
            long continuesEpoch) {
        this(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                BrokerCapacity.UNKNOWN);
    }

    /** The same registration with another capacity. */
    public BrokerRegistration withCapacity(BrokerCapacity next) {
        return new BrokerRegistration(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                next,
                kafka,
                maxFormat,
                kafkaListeners,
                hasStore);
    }

    /** The same registration with other log directories. */
    public BrokerRegistration withDirectoryIds(List<String> ids) {
        return new BrokerRegistration(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                ids,
                continuesEpoch,
                capacity,
                kafka,
                maxFormat,
                kafkaListeners,
                hasStore);
    }

    /** The same registration as created under {@code epoch}. */
    public BrokerRegistration withBrokerEpoch(long epoch) {
        return new BrokerRegistration(
                id,
                epoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                kafka,
                maxFormat,
                kafkaListeners,
                hasStore);
    }

    /** The same registration, holding the logs of the broker epoch {@code epoch}. */
    public BrokerRegistration withContinuesEpoch(long epoch) {
        return new BrokerRegistration(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                epoch,
                capacity,
                kafka,
                maxFormat,
                kafkaListeners,
                hasStore);
    }

    /** The same registration, supporting storage formats up to {@code format}. */
    public BrokerRegistration withMaxFormat(int format) {
        return new BrokerRegistration(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                kafka,
                format,
                kafkaListeners,
                hasStore);
    }

    /** The same registration with a listener for Kafka clients. */
    public BrokerRegistration withKafka(Endpoint endpoint) {
        return new BrokerRegistration(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                Optional.of(endpoint),
                maxFormat,
                kafkaListeners,
                hasStore);
    }

    /** The same registration with these names and addresses of its Kafka listeners. */
    public BrokerRegistration withKafkaListeners(Map<String, Endpoint> named) {
        return new BrokerRegistration(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                kafka,
                maxFormat,
                named,
                hasStore);
    }

    /** The same registration, with or without a store for tiered topics. */
    public BrokerRegistration withStore(boolean present) {
        return new BrokerRegistration(
                id,
                brokerEpoch,
                processNonce,
                client,
                peer,
                http,
                rack,
                directoryIds,
                continuesEpoch,
                capacity,
                kafka,
                maxFormat,
                kafkaListeners,
                present);
    }
}
