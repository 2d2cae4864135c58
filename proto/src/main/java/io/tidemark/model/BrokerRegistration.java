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
 * @param softwareVersion of its build, with the commit; empty if the broker, or the controller that passed it on, is older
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
        boolean hasStore,
        String softwareVersion) {
    /** The value of {@link #continuesEpoch} when nothing is proven. */
    public static final long PROVES_NOTHING = -1;

    /** What a Kafka listener is called that has no name in the broker's file. */
    public static final String DEFAULT_KAFKA_LISTENER = "KAFKA";

    public BrokerRegistration {
        directoryIds = List.copyOf(directoryIds);
        kafkaListeners = Collections.unmodifiableMap(new TreeMap<>(kafkaListeners));
    }

    /**
     * A registration without a version.
     *
     * @deprecated a copy that is made with it loses the newer fields; use {@link #toBuilder} or the canonical constructor
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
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
            Map<String, Endpoint> kafkaListeners,
            boolean hasStore) {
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
                hasStore,
                "");
    }

    /**
     * A registration without a store.
     *
     * @deprecated a copy that is made with it loses the newer fields; use {@link #toBuilder} or the canonical constructor
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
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

    /**
     * A registration whose Kafka listener has no name.
     *
     * @deprecated a copy that is made with it loses the newer fields; use {@link #toBuilder} or the canonical constructor
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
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

    /**
     * A registration that supports only the first storage format.
     *
     * @deprecated a copy that is made with it loses the newer fields; use {@link #toBuilder} or the canonical constructor
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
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

    /**
     * A registration that publishes no capacity.
     *
     * @deprecated a copy that is made with it loses the newer fields; use {@link #toBuilder} or the canonical constructor
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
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
        return toBuilder().capacity(next).build();
    }

    /** The same registration with other log directories. */
    public BrokerRegistration withDirectoryIds(List<String> ids) {
        return toBuilder().directoryIds(ids).build();
    }

    /** The same registration as created under {@code epoch}. */
    public BrokerRegistration withBrokerEpoch(long epoch) {
        return toBuilder().brokerEpoch(epoch).build();
    }

    /** The same registration, holding the logs of the broker epoch {@code epoch}. */
    public BrokerRegistration withContinuesEpoch(long epoch) {
        return toBuilder().continuesEpoch(epoch).build();
    }

    /** The same registration, supporting storage formats up to {@code format}. */
    public BrokerRegistration withMaxFormat(int format) {
        return toBuilder().maxFormat(format).build();
    }

    /** The same registration with a listener for Kafka clients. */
    public BrokerRegistration withKafka(Endpoint endpoint) {
        return toBuilder().kafka(Optional.of(endpoint)).build();
    }

    /** The same registration with these names and addresses of its Kafka listeners. */
    public BrokerRegistration withKafkaListeners(Map<String, Endpoint> named) {
        return toBuilder().kafkaListeners(named).build();
    }

    /** The same registration, with or without a store for tiered topics. */
    public BrokerRegistration withStore(boolean present) {
        return toBuilder().hasStore(present).build();
    }

    /** The same registration, of another build. */
    public BrokerRegistration withSoftwareVersion(String version) {
        return toBuilder().softwareVersion(version).build();
    }

    /** A builder that starts with every field of this registration, so that a copy names only what it changes. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Makes a changed copy of a registration. Each method sets the field of its name, and no other. Not thread-safe. */
    public static final class Builder {
        private int id;
        private long brokerEpoch;
        private long processNonce;
        private Endpoint client;
        private Endpoint peer;
        private Endpoint http;
        private String rack;
        private List<String> directoryIds;
        private long continuesEpoch;
        private BrokerCapacity capacity;
        private Optional<Endpoint> kafka;
        private int maxFormat;
        private Map<String, Endpoint> kafkaListeners;
        private boolean hasStore;
        private String softwareVersion;

        private Builder(BrokerRegistration from) {
            id = from.id;
            brokerEpoch = from.brokerEpoch;
            processNonce = from.processNonce;
            client = from.client;
            peer = from.peer;
            http = from.http;
            rack = from.rack;
            directoryIds = from.directoryIds;
            continuesEpoch = from.continuesEpoch;
            capacity = from.capacity;
            kafka = from.kafka;
            maxFormat = from.maxFormat;
            kafkaListeners = from.kafkaListeners;
            hasStore = from.hasStore;
            softwareVersion = from.softwareVersion;
        }

        public Builder id(int id) {
            this.id = id;
            return this;
        }

        public Builder brokerEpoch(long brokerEpoch) {
            this.brokerEpoch = brokerEpoch;
            return this;
        }

        public Builder processNonce(long processNonce) {
            this.processNonce = processNonce;
            return this;
        }

        public Builder client(Endpoint client) {
            this.client = client;
            return this;
        }

        public Builder peer(Endpoint peer) {
            this.peer = peer;
            return this;
        }

        public Builder http(Endpoint http) {
            this.http = http;
            return this;
        }

        public Builder rack(String rack) {
            this.rack = rack;
            return this;
        }

        public Builder directoryIds(List<String> directoryIds) {
            this.directoryIds = directoryIds;
            return this;
        }

        public Builder continuesEpoch(long continuesEpoch) {
            this.continuesEpoch = continuesEpoch;
            return this;
        }

        public Builder capacity(BrokerCapacity capacity) {
            this.capacity = capacity;
            return this;
        }

        public Builder kafka(Optional<Endpoint> kafka) {
            this.kafka = kafka;
            return this;
        }

        public Builder maxFormat(int maxFormat) {
            this.maxFormat = maxFormat;
            return this;
        }

        public Builder kafkaListeners(Map<String, Endpoint> kafkaListeners) {
            this.kafkaListeners = kafkaListeners;
            return this;
        }

        public Builder hasStore(boolean hasStore) {
            this.hasStore = hasStore;
            return this;
        }

        public Builder softwareVersion(String softwareVersion) {
            this.softwareVersion = softwareVersion;
            return this;
        }

        public BrokerRegistration build() {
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
                    hasStore,
                    softwareVersion);
        }
    }
}
