package io.tidemark.client.net;

import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata cache and broker connections of a producer, consumer or admin client. Confined to one event loop:
 * methods are called there, and callbacks run there.
 *
 * <p>Metadata is refreshed on {@link #refresh} and every {@code maxAge}, one refresh at a time and with a
 * backoff after failures. Requests rotate through the live brokers, then the bootstrap addresses. They skip a broker
 * that owes the response to a {@linkplain #probe probe}, and go to {@linkplain #askAny a second one} if the first is late.
 */
public final class ClusterClient {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterClient.class);
    private static final Duration BETWEEN_RECONNECTS = Duration.ofMillis(200);
    private static final Duration WATCHED_MAX_AGE = Duration.ofSeconds(2);
    private static final Duration FRESH = Duration.ofMillis(100);
    private static final Duration MISSING_TOPIC_RETENTION = Duration.ofSeconds(30);

    private final Settings settings;
    private final EventLoop loop;
    private final Clock clock;
    private final Randomness randomness;
    private final Connections connections;
    private final Responsiveness responsiveness;
    private final RefreshPace pace;
    private final SortedSet<String> topics = new TreeSet<>();
    /** The tracked topics that stay however long they are missing. */
    private final Set<String> pinned = new TreeSet<>();
    /** Since when each other topic has been missing without a call of {@link #trackUntilMissing}. */
    private final Map<String, Long> missingSinceNs = new TreeMap<>();

    private final Set<Runnable> listeners = new LinkedHashSet<>();
    private final Set<Runnable> watchers = new LinkedHashSet<>();
    private final TopicHistory history = new TopicHistory();
    /** Actions that wait for a metadata request that is not sent yet. */
    private final List<Runnable> afterNext = new ArrayList<>();
    /** Actions that wait for the response to a request sent after they were added. */
    private final List<Runnable> afterCurrent = new ArrayList<>();

    private volatile Metadata metadata = Metadata.NONE;
    private boolean refreshing;
    private boolean refreshWanted;
    private boolean asked;
    private long lastAskNs;
    private volatile long metadataAskedNs;
    private long reconnectedAllNs;
    private int failures;
    private int turn;
    private Cancellable timer = () -> {};
    private boolean closed;
    private volatile String lastProblem = "";
    private volatile Reply.@Nullable Failure<Metadata> lockout;

    /**
     * @param bootstrap broker addresses for the first connection, at least one
     * @param maxAge the age at which metadata is refreshed automatically
     */
    public record Settings(List<Endpoint> bootstrap, Duration maxAge, RetryRules retries) {}

    public ClusterClient(Settings settings, ClientRuntime runtime, ClientTransport transport) {
        if (settings.bootstrap().isEmpty()) {
            throw new IllegalArgumentException("at least one bootstrap address is needed");
        }
        this.settings = settings;
        this.loop = runtime.loop();
        this.clock = runtime.clock();
        this.randomness = runtime.randomness();
        this.connections = new Connections(transport);
        this.responsiveness = new Responsiveness(loop, clock);
        this.pace = new RefreshPace(clock.monotonicNs());
        this.reconnectedAllNs = clock.monotonicNs();
        this.turn = randomness.nextInt(settings.bootstrap().size());
    }

    public EventLoop loop() {
        return loop;
    }

    public Clock clock() {
        return clock;
    }

    public Randomness randomness() {
        return randomness;
    }

    public RetryRules retries() {
        return settings.retries();
    }

    /** The latest metadata; may be read on any thread. */
    public Metadata metadata() {
        return metadata;
    }

    /** Why the last refresh failed, or empty; may be read on any thread. */
    public String lastProblem() {
        return lastProblem;
    }

    /** Calls {@code listener} on the loop after each refresh, successful or not, until that is cancelled. */
    public Cancellable onRefresh(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** As {@link #onRefresh}; until that is cancelled, metadata is refreshed at least every two seconds. */
    public Cancellable watch(Runnable listener) {
        watchers.add(listener);
        listeners.add(listener);
        if (watchers.size() == 1 && !refreshing && !closed) {
            armMaxAge();
        }
        return () -> {
            watchers.remove(listener);
            listeners.remove(listener);
        };
    }

    /** Runs {@code action} once metadata has arrived that was requested after this call, or every broker has failed to give any. */
    void afterRefresh(Runnable action) {
        afterNext.add(action);
        refresh();
    }

    /** Whether the metadata was requested so recently that asking again is pointless. On any thread. */
    public boolean isFresh() {
        return clock.monotonicNs() - metadataAskedNs < FRESH.toNanos();
    }

    /** Whether the latest response has another topic under that name, or none. Its broker may lag: refresh to find out. */
    public boolean isDisputed(String topic, String topicId) {
        return history.isDisputed(topic, topicId);
    }

    /**
     * Whether all responses for a second have had another topic under that name, or none.
     *
     * @param sinceNs earlier responses do not count: the topic may be younger than they are
     */
    public boolean isDeleted(String topic, String topicId, long sinceNs) {
        return history.isDeleted(topic, topicId, sinceNs);
    }

    /** Keeps the topic's metadata from now on. */
    public void track(String topic) {
        pinned.add(topic);
        trackUntilMissing(topic);
    }

    /**
     * Keeps the topic's metadata until it has been missing for 30 s. A caller that waits for a missing topic calls this
     * again after each refresh.
     */
    public void trackUntilMissing(String topic) {
        missingSinceNs.remove(topic);
        if (topics.add(topic)) {
            refresh();
        }
    }

    /**
     * Stops tracking a name unless it is a known topic, since unknown names could accumulate. A caller that still needs
     * it tracks it again.
     */
    public void forgetUnlessKnown(String topic) {
        Metadata.Topic told = metadata.topics().get(topic);
        if (told == null || told.partitions().isEmpty()) {
            topics.remove(topic);
            pinned.remove(topic);
            missingSinceNs.remove(topic);
            metadata = metadata.without(topic);
        }
    }

    /** The connection to a partition's leader, or null while none is known. */
    public @Nullable BrokerConnection leaderOf(TopicPartition partition) {
        Metadata.Partition known = metadata.partition(partition);
        return known == null ? null : broker(known.leader());
    }

    /** The connection to a broker, or null if it is not known to live. */
    public @Nullable BrokerConnection broker(int brokerId) {
        Metadata.Broker broker = metadata.brokers().get(brokerId);
        return broker == null ? null : connections.to(broker.client());
    }

    /** The connection to an address, whichever broker listens there. */
    public BrokerConnection at(Endpoint broker) {
        return connections.to(broker);
    }

    /** Ends the backoff of a broken connection to this address, if there is one. */
    public void reconnect(Endpoint broker) {
        connections.reconnect(broker);
    }

    /** Any broker; a different one each time. */
    public BrokerConnection any() {
        return connections.to(inTurn().getFirst());
    }

    /** All known addresses; a different one comes first each time. Those that owe the response to a probe come last. */
    public List<Endpoint> inTurn() {
        List<Endpoint> candidates = candidates();
        turn++;
        Collections.rotate(candidates, -Math.floorMod(turn, candidates.size()));
        List<Endpoint> ordered = new ArrayList<>();
        List<Endpoint> skipped = new ArrayList<>();
        for (Endpoint address : candidates) {
            BrokerConnection open = connections.ifOpen(address);
            if (open != null && responsiveness.isInDoubt(open)) {
                // Nothing else would show that it is back.
                probe(open);
                skipped.add(address);
            } else {
                ordered.add(address);
            }
        }
        ordered.addAll(skipped);
        turn += candidates.indexOf(ordered.getFirst());
        return ordered;
    }

    /**
     * Sends a request that may be served twice to the first of these brokers, and after 250 ms without a response to further ones. The
     * callback gets the first value, or the first broker's failure; once, on the loop, unless this is cancelled.
     */
    public <T> Cancellable askAny(
            List<Endpoint> brokers, BiConsumer<Endpoint, Consumer<Reply<T>>> call, Consumer<Reply<T>> callback) {
        return new HedgedCall<>(this, responsiveness, brokers, call, callback).start();
    }

    /**
     * Watches a call until this is cancelled. Once it is 500 ms overdue, the broker is probed and {@code check} runs every 100 ms, except
     * while a slow message moves on the connection.
     *
     * @param expected how long the broker may hold the call: a long poll's wait, and a throttle
     */
    public Cancellable whileOverdue(BrokerConnection broker, Duration expected, Runnable check) {
        return new OverdueTimer(this, broker, check).start(expected);
    }

    /** Looks for the successor of a broker whose call is overdue. All such calls share about ten refreshes a second. */
    public void refreshWithout(BrokerConnection broker) {
        if (!Responsiveness.isMoving(broker)) {
            probe(broker);
            if (pace.onOverdue(clock.monotonicNs())) {
                refresh();
            }
        }
    }

    /** Tests whether a broker responds at all, at most twice a second. Until it does, other brokers are asked first. */
    public void probe(BrokerConnection broker) {
        if (!closed) {
            responsiveness.probe(broker);
        }
    }

    /** Whether the broker has owed the response to its latest probe for 500 ms. */
    public boolean isSilent(BrokerConnection broker) {
        return responsiveness.isSilent(broker);
    }

    boolean isClosed() {
        return closed;
    }

    /** Schedules a metadata refresh. Calls during a refresh are coalesced into one more. */
    public void refresh() {
        if (closed) {
            return;
        }
        if (refreshing) {
            refreshWanted = true;
            return;
        }
        refreshing = true;
        refreshWanted = false;
        timer.cancel();
        timer = loop.schedule(failures > 0 ? retries().pause(failures, randomness) : untilNextTurn(), this::ask);
    }

    /** Closes all connections, which fails the requests in flight. */
    public void close() {
        closed = true;
        timer.cancel();
        connections.close();
    }

    /**
     * The delay before the next refresh, so that repeated refreshes for a missing leader do not become a tight loop.
     */
    private Duration untilNextTurn() {
        long sinceNs = clock.monotonicNs() - lastAskNs;
        long waitNs = settings.retries().first().toNanos() - sinceNs;
        return asked && waitNs > 0 ? Duration.ofNanos(waitNs) : Duration.ZERO;
    }

    private void ask() {
        if (closed) {
            return;
        }
        asked = true;
        lastAskNs = clock.monotonicNs();
        afterCurrent.addAll(afterNext);
        afterNext.clear();
        Wire.MetadataCall call = new Wire.MetadataCall(List.copyOf(topics), Wire.MetadataCall.Scope.NAMED);
        askAny(
                inTurn(),
                (broker, callback) -> at(broker).metadata(call, reply -> callback.accept(ifUsable(broker, reply))),
                this::onMetadata);
    }

    /**
     * A broker's former address may belong to another cluster by now. Only a bootstrap address may change the cluster
     * id. On any thread.
     */
    private Reply<Metadata> ifUsable(Endpoint broker, Reply<Metadata> reply) {
        Metadata response = reply.orNull();
        if (response != null && response.brokers().isEmpty()) {
            return Reply.failed(ErrorCode.BROKER_NOT_AVAILABLE, "the broker has no cluster metadata yet");
        }
        boolean foreign = response != null
                && !response.clusterId().equals(metadata.clusterId())
                && !settings.bootstrap().contains(broker);
        return foreign ? Reply.failed(ErrorCode.BROKER_NOT_AVAILABLE, broker + " belongs to another cluster") : reply;
    }

    private void armMaxAge() {
        boolean watched = !watchers.isEmpty() && WATCHED_MAX_AGE.compareTo(settings.maxAge()) < 0;
        timer.cancel();
        timer = loop.schedule(watched ? WATCHED_MAX_AGE : settings.maxAge(), this::refresh);
    }

    private void onMetadata(Reply<Metadata> reply) {
        if (closed) {
            return;
        }
        refreshing = false;
        Metadata told = reply.orNull();
        if (told != null) {
            failures = 0;
            lockout = null;
            lastProblem = "";
            Metadata before = metadata;
            metadata = withoutStrangers(before.merge(told));
            metadataAskedNs = lastAskNs;
            history.add(told, clock.monotonicNs());
            reconnectToListed(before);
            connections.keepOnly(candidates());
            responsiveness.keepOnly(connections.all());
            armMaxAge();
        } else if (reply instanceof Reply.Failure<Metadata> failure) {
            failures++;
            // Report a denial only after as many failures as there are addresses: one broker may have a bad
            // certificate.
            if (failures >= candidates().size() && failure.error().isDenial()) {
                lockout = failure;
            }
            lastProblem = failure.error() + ": " + failure.message();
            LOG.debug("no metadata: {}", lastProblem);
            refreshWanted = true;
        }
        List.copyOf(listeners).forEach(Runnable::run);
        if (told != null || failures >= candidates().size()) {
            List<Runnable> due = List.copyOf(afterCurrent);
            afterCurrent.clear();
            due.forEach(Runnable::run);
        }
        if (told != null) {
            forgetMissingTopics();
        }
        if (refreshWanted) {
            refresh();
        }
    }

    /** Without this, a long-lived client would ask for every topic that it ever used, in each refresh. */
    private void forgetMissingTopics() {
        long nowNs = clock.monotonicNs();
        for (String topic : List.copyOf(topics)) {
            if (pinned.contains(topic) || topicError(topic) == null) {
                missingSinceNs.remove(topic);
                continue;
            }
            long sinceNs = missingSinceNs.computeIfAbsent(topic, name -> nowNs);
            if (nowNs - sinceNs >= MISSING_TOPIC_RETENTION.toNanos()) {
                forgetUnlessKnown(topic);
            }
        }
    }

    /** Drops unknown topics that are no longer tracked. The request may have been sent before they were dropped. */
    private Metadata withoutStrangers(Metadata told) {
        Metadata kept = told;
        for (Metadata.Topic topic : told.topics().values()) {
            if (topic.error() != ErrorCode.NONE && !topics.contains(topic.name())) {
                kept = kept.without(topic.name());
            }
        }
        return kept;
    }

    /**
     * Reconnects to new brokers at once, and to all brokers periodically, since one may have restarted between two
     * responses. Not to all each time, because refreshes are frequent while a leader is missing.
     */
    private void reconnectToListed(Metadata before) {
        long nowNs = clock.monotonicNs();
        boolean toAll = nowNs - reconnectedAllNs >= BETWEEN_RECONNECTS.toNanos();
        if (toAll) {
            reconnectedAllNs = nowNs;
        }
        metadata.brokers().forEach((id, broker) -> {
            if (toAll || !broker.equals(before.brokers().get(id))) {
                connections.reconnect(broker.client());
            }
        });
    }

    private List<Endpoint> candidates() {
        List<Endpoint> candidates = new ArrayList<>();
        metadata.brokers().values().forEach(broker -> candidates.add(broker.client()));
        for (Endpoint endpoint : settings.bootstrap()) {
            if (!candidates.contains(endpoint)) {
                candidates.add(endpoint);
            }
        }
        return candidates;
    }

    /**
     * The authentication or authorization error that hides the topic from this client, or null. Waiting does not
     * resolve it. Callable from any thread.
     */
    public Reply.@Nullable Failure<?> denial(String topic) {
        return topicError(topic) == ErrorCode.AUTHORIZATION_FAILED
                ? new Reply.Failure<>(
                        ErrorCode.AUTHORIZATION_FAILED,
                        "the ACLs give this principal no access to topic " + topic,
                        false)
                : lockout;
    }

    /** An error for a topic that metadata says does not exist, or null. */
    public @Nullable ErrorCode topicError(String topic) {
        Metadata.Topic known = metadata.topics().get(topic);
        return known == null || known.error() == ErrorCode.NONE ? null : known.error();
    }
}
