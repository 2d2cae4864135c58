package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.AdminRequests;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.Wire;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.AdoptedTopic;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ElectionResult;
import io.tidemark.model.ElectionType;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.PendingSetting;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.SettingsChange;
import io.tidemark.model.StopObstacle;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.StrayRemoval;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.User;
import io.tidemark.model.UserChange;
import io.tidemark.model.mirror.MirrorChange;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Describes and changes a cluster. Thread-safe. Futures fail with a {@link TidemarkException}.
 *
 * <p>A request that reached no broker is retried at another until the timeout. Methods that take an {@link Endpoint}
 * send one request to that broker, and do not retry.
 *
 * <p>With {@link Wire.Effect#VALIDATE_ONLY} a method is a dry run: the request is validated, and nothing is changed.
 */
public final class Admin implements AutoCloseable {
    /** Makes {@link #deleteRecords} delete all records that are committed when the leader receives the request. */
    public static final long TO_HIGH_WATERMARK = -1;

    private static final Duration METADATA_MAX_AGE = Duration.ofMinutes(5);

    private final ClusterClient cluster;
    private final KnownBrokers brokers;
    private final Duration timeout;
    private final GroupAdmin groups;
    private final TransactionAdmin transactions;
    private final PendingFutures futures;
    private final AdminCalls calls;
    private final AtomicBoolean closing = new AtomicBoolean();

    private final Runnable releaseRuntime;

    /**
     * The settings of an admin client.
     *
     * @param bootstrap broker addresses for the first connection
     * @param timeout time limit of each request, including retries
     */
    public record Settings(List<Endpoint> bootstrap, Duration timeout) {}

    /** Creates an admin client on the given runtime. {@link #close} calls {@code releaseRuntime} once, last. */
    public Admin(Settings settings, ClientRuntime runtime, ClientTransport transport, Runnable releaseRuntime) {
        this.timeout = settings.timeout();

        this.releaseRuntime = releaseRuntime;
        this.cluster = new ClusterClient(
                new ClusterClient.Settings(settings.bootstrap(), METADATA_MAX_AGE, RetryRules.DEFAULT),
                runtime,
                transport);
        this.brokers = new KnownBrokers(cluster, settings.bootstrap());
        this.futures = new PendingFutures(runtime.loop());
        this.calls = new AdminCalls(cluster, brokers, futures, timeout);
        this.groups = new GroupAdmin(
                new CoordinatorCalls(cluster, new GroupCalls(cluster), futures, timeout, this::describeTopic));
        this.transactions = new TransactionAdmin(
                this,
                new CoordinatorCalls(
                        cluster, GroupCalls.ofTransactions(cluster), futures, timeout, this::describeTopic));
        runtime.loop().execute(brokers::start);
    }

    AdminCalls calls() {
        return calls;
    }

    /** Returns the operations on consumer groups, which are usable until this client is closed. */
    public GroupAdmin groups() {
        return groups;
    }

    /** Returns the operations on transactions, which are usable until this client is closed. */
    public TransactionAdmin transactions() {
        return transactions;
    }

    /** Returns the operations on tiered storage, which are usable until this client is closed. */
    public TierAdmin tiers() {
        return new TierAdmin(calls);
    }

    /** Returns the operations that inspect links and their sources, which are usable until this client is closed. */
    public MirrorAdmin mirrors() {
        return new MirrorAdmin(calls, groups.calls());
    }

    /** Returns the cluster's metadata, with all topics. */
    public CompletableFuture<Metadata> describeCluster() {
        return calls.metadata(new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.ALL));
    }

    /** Returns one broker's view of the cluster, with all topics. Not retried. */
    public CompletableFuture<Metadata> describeClusterAt(Endpoint broker) {
        return futures.start(future -> cluster.at(broker)
                .metadata(
                        new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.ALL),
                        reply -> AdminCalls.complete(future, reply)));
    }

    /** Returns the cluster's metadata without topics, which is cheap in a cluster of any size. */
    public CompletableFuture<Metadata> describeLiveBrokers() {
        return calls.metadata(new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.NAMED));
    }

    /** Returns the cluster id, without the cost of describing the topics. */
    public CompletableFuture<String> clusterId() {
        return describeLiveBrokers().thenApply(Metadata::clusterId);
    }

    /** Returns the cluster's metadata with one topic. The topic's error code shows whether it exists. */
    public CompletableFuture<Metadata> describeTopic(String topic) {
        return calls.metadata(new Wire.MetadataCall(List.of(topic), Wire.MetadataCall.Scope.NAMED));
    }

    /** Creates a topic, and returns its id once the change is durable. */
    public CompletableFuture<String> createTopic(Wire.TopicCreation topic) {
        return calls.change(
                AdminRequests.createTopic(topic, cluster.randomness().nextLong()));
    }

    /**
     * Adds partitions to a topic, all or none. Returns the replicas of each new partition once the change is durable.
     *
     * @param total the partition count afterwards; nothing changes if the topic already has exactly that many
     * @param assignment the broker ids for each new partition; empty to let the controller choose
     */
    public CompletableFuture<List<List<Integer>>> addPartitions(
            String topic, int total, List<List<Integer>> assignment, Wire.Effect effect) {
        return calls.ask(AdminRequests.addPartitions(topic, total, assignment, effect));
    }

    /**
     * Deletes a topic and its data. Completes with the topic's name once that name can be used again. A second call
     * deletes whichever topic has the name by then; to repeat a call safely, use {@link #deleteTopic(String, String)}.
     */
    public CompletableFuture<String> deleteTopic(String topic) {
        return deleteTopic(topic, "");
    }

    /**
     * Deletes a topic only if it has this id, so the call is safe to repeat. A topic with the same name and another id
     * is kept, and reported as unknown.
     */
    public CompletableFuture<String> deleteTopic(String topic, String topicId) {
        return deleteTopic(topic, topicId, Wire.Effect.APPLIED);
    }

    /** As {@link #deleteTopic(String, String)}, optionally as a dry run. */
    public CompletableFuture<String> deleteTopic(String topic, String topicId, Wire.Effect effect) {
        return calls.change(AdminRequests.deleteTopic(topic, topicId).withEffect(effect));
    }

    /** Changes a topic's setting overrides. Returns all of its overrides once the change is durable. */
    public CompletableFuture<SortedMap<String, String>> alterTopic(Wire.TopicAlteration topic) {
        return calls.change(AdminRequests.alterTopic(topic));
    }

    /** Moves a partition's leadership to an in-sync replica, and returns the new leader epoch. */
    public CompletableFuture<Integer> transferLeader(TopicPartition partition, int toBroker) {
        return transferLeader(partition, toBroker, Wire.Effect.APPLIED);
    }

    /** As {@link #transferLeader(TopicPartition, int)}, optionally as a dry run. */
    public CompletableFuture<Integer> transferLeader(TopicPartition partition, int toBroker, Wire.Effect effect) {
        return calls.change(AdminRequests.transferLeader(partition, toBroker, effect));
    }

    /** Elects leaders, and returns a result for each partition, in natural order. Fails if a partition is unknown. */
    public CompletableFuture<List<ElectionResult>> electLeaders(
            ElectionType type, Collection<TopicPartition> partitions, Wire.Effect effect) {
        return calls.ask(AdminRequests.electLeaders(type, partitions, effect));
    }

    /** Asks a partition's leader for the offset at a position: the start, the end or a timestamp. */
    public CompletableFuture<Long> listOffset(TopicPartition partition, Wire.LogPosition position) {
        return calls.atLeader(partition, (leader, answer) -> {
            Wire.OffsetQuery query = new Wire.OffsetQuery(partition, leader.epoch(), position, leader.topicId());
            var _ = leader.connection().listOffsets(List.of(query), reply -> answer.accept(offset(reply)));
        });
    }

    private static Reply<Long> offset(Reply<List<Wire.OffsetResult>> reply) {
        if (reply instanceof Reply.Failure<?> failure) {
            return Reply.failed(failure.error(), failure.message());
        }
        Wire.OffsetResult result = Objects.requireNonNull(reply.orNull()).getFirst();
        return result.error() == ErrorCode.NONE
                ? Reply.of(result.offset())
                : Reply.failed(result.error(), result.message());
    }

    /**
     * Deletes a partition's records below an offset. Returns the new log start offset once every live replica has
     * deleted them.
     *
     * @param beforeOffset the first offset to keep, at most the high watermark; or {@link #TO_HIGH_WATERMARK}
     */
    public CompletableFuture<Long> deleteRecords(TopicPartition partition, long beforeOffset) {
        return calls.changeAtLeader(AdminRequests.deleteRecords(partition, beforeOffset));
    }

    /**
     * As {@link #deleteRecords(TopicPartition, long)}, but only in the topic with this id. If the topic was re-created,
     * nothing is deleted and the call fails with INCONSISTENT_TOPIC_ID.
     */
    public CompletableFuture<Long> deleteRecords(TopicPartition partition, long beforeOffset, String topicId) {
        return deleteRecords(partition, beforeOffset, topicId, Wire.Effect.APPLIED);
    }

    /** As {@link #deleteRecords(TopicPartition, long, String)}, optionally as a dry run at the leader. */
    public CompletableFuture<Long> deleteRecords(
            TopicPartition partition, long beforeOffset, String topicId, Wire.Effect effect) {
        // Older brokers ignore the id in the request.
        return describeTopic(partition.topic()).thenCompose(metadata -> {
            String current = metadata.topicId(partition.topic());
            return current.isEmpty() || topicId.isEmpty() || current.equals(topicId)
                    ? calls.changeAtLeader(AdminRequests.deleteRecords(partition, beforeOffset, topicId)
                            .withEffect(effect))
                    : CompletableFuture.failedFuture(new TidemarkException(
                            ErrorCode.INCONSISTENT_TOPIC_ID,
                            "topic " + partition.topic() + " was deleted and created again"));
        });
    }

    /** Lists a broker's stray replicas: logs that it holds, but that are not assigned to it. Not retried. */
    public CompletableFuture<BrokerStrays> listStrays(Endpoint broker) {
        return calls.askAt(broker, AdminRequests.listStrays());
    }

    /** Deletes stray replicas on one broker, all or none, and returns them. Needs a controller. Not retried. */
    public CompletableFuture<List<StrayReplica>> removeStrays(
            Endpoint broker, StrayRemoval removal, Wire.Effect effect) {
        return calls.askAt(broker, AdminRequests.removeStrays(removal, effect));
    }

    /**
     * Creates an unknown topic, or a topic's missing partitions, from the stray replicas on all live brokers. Completes
     * once the change is durable. A broker that cannot be queried counts as down.
     */
    public CompletableFuture<AdoptedTopic> adoptTopic(TopicAdoption adoption, Wire.Effect effect) {
        return describeTopic(adoption.name())
                .thenCompose(metadata -> StraySurvey.of(this, metadata.brokers().values()))
                .thenApply(lists -> lists.stream()
                        .map(list -> list.only(stray -> stray.isOf(adoption.name())))
                        .toList())
                .thenCompose(lists -> calls.ask(AdminRequests.adoptTopic(adoption, lists, effect)));
    }

    /** Describes the replicas that one broker holds. Not retried. */
    public CompletableFuture<BrokerReplicas> describeReplicas(Endpoint broker) {
        return calls.askAt(broker, AdminRequests.describeReplicas());
    }

    /** Returns the problems that one broker has detected. Fails if its version cannot report them. Not retried. */
    public CompletableFuture<List<Finding>> describeHealth(Endpoint broker) {
        return calls.askAt(broker, AdminRequests.describeHealth());
    }

    /** Returns one broker's effective settings, ordered by key. Not retried. */
    public CompletableFuture<List<ConfigEntry>> describeConfigs(Endpoint broker) {
        return describeConfigs(broker, "");
    }

    /** Returns a topic's effective settings on one broker, including inherited ones, ordered by key. Not retried. */
    public CompletableFuture<List<ConfigEntry>> describeConfigs(Endpoint broker, String topic) {
        return calls.askAt(broker, AdminRequests.describeConfigs(topic));
    }

    /** Returns a group's effective settings, ordered by key. The group need not exist. */
    public CompletableFuture<List<ConfigEntry>> describeGroupSettings(String group) {
        return calls.read(AdminRequests.describeGroupSettings(group));
    }

    /**
     * Changes the setting overrides of a group, which need not exist. Returns all of its overrides once the change is
     * durable. Fails with INVALID_CONFIG for an unknown key, or a value beyond the broker's bounds.
     */
    public CompletableFuture<SortedMap<String, String>> alterGroupSettings(
            String group, SettingsChange change, Wire.Effect effect) {
        return calls.ask(AdminRequests.alterGroupSettings(group, change, effect));
    }

    /** Returns the ids of the groups that have setting overrides, in order. */
    public CompletableFuture<List<String>> listGroupsWithSettings() {
        return calls.read(AdminRequests.listGroupsWithSettings());
    }

    /** Returns one broker's log levels, as a setting for each logger, ordered by name. Not retried. */
    public CompletableFuture<List<ConfigEntry>> describeLogLevels(Endpoint broker) {
        return calls.askAt(broker, AdminRequests.describeLogLevels());
    }

    /** Changes one broker's log levels until it stops. Returns all levels that are then overridden. Not retried. */
    public CompletableFuture<SortedMap<String, String>> alterLogLevels(
            Endpoint broker, SettingsChange change, Wire.Effect effect) {
        return calls.askAt(broker, AdminRequests.alterLogLevels(change, effect));
    }

    /**
     * Returns the keys that were added, changed or removed in one broker's configuration file since it started, ordered
     * by key. Fails with INVALID_CONFIG if the file is unreadable or invalid. Not retried.
     */
    public CompletableFuture<List<PendingSetting>> describePendingRestart(Endpoint broker) {
        return calls.askAt(broker, AdminRequests.describePendingRestart());
    }

    /**
     * Starts a reassignment; its moves are accepted all or none. Completes once it is stored durably. The cluster then
     * runs the moves without the client.
     */
    public CompletableFuture<ReassignmentStatus> startReassignment(ReassignmentSpec spec) {
        return calls.ask(AdminRequests.startReassignment(spec, Wire.Effect.APPLIED));
    }

    /** A dry run of {@link #startReassignment}: returns the same result or error, and changes nothing. */
    public CompletableFuture<ReassignmentStatus> checkReassignment(ReassignmentSpec spec) {
        return calls.ask(AdminRequests.startReassignment(spec, Wire.Effect.VALIDATE_ONLY));
    }

    /** Pauses, resumes, throttles or cancels a reassignment. Completes once the change is durable. */
    public CompletableFuture<ReassignmentStatus> alterReassignment(String id, ReassignmentAction action) {
        return alterReassignment(id, action, Wire.Effect.APPLIED);
    }

    /** As {@link #alterReassignment(String, ReassignmentAction)}, optionally as a dry run. */
    public CompletableFuture<ReassignmentStatus> alterReassignment(
            String id, ReassignmentAction action, Wire.Effect effect) {
        return calls.ask(AdminRequests.alterReassignment(id, action, effect));
    }

    /** Describes one reassignment. Fails if the controller does not know the id. */
    public CompletableFuture<ReassignmentStatus> describeReassignment(String id) {
        return id.isEmpty()
                ? CompletableFuture.failedFuture(
                        new TidemarkException(ErrorCode.INVALID_REQUEST, "a reassignment id is required"))
                : calls.read(AdminRequests.describeReassignment(id));
    }

    /** Lists all reassignments that the controller retains, including finished ones. */
    public CompletableFuture<List<ReassignmentStatus>> listReassignments() {
        return calls.read(AdminRequests.listReassignments());
    }

    /**
     * Returns what the autopilot does, advises and has done. Fails with INVALID_REQUEST if the controller's version has no autopilot.
     *
     * @param withPlan whether to include the advised moves
     */
    public CompletableFuture<AutopilotStatus> describeAutopilot(boolean withPlan) {
        return calls.askController(AdminRequests.describeAutopilot(withPlan), "the autopilot");
    }

    /** Returns the controller's view of every broker that has ever registered, ordered by id. */
    public CompletableFuture<List<BrokerStatus>> describeBrokers() {
        return calls.read(AdminRequests.describeBrokers());
    }

    /**
     * Moves leadership off a live broker. Until {@link #undrainBroker}, even across restarts, leadership and new
     * replicas are kept away from it. Completes once the change is durable. A partition that the broker still leads
     * then moves as soon as another replica is in sync.
     */
    public CompletableFuture<BrokerStatus> drainBroker(int brokerId) {
        return alterBroker(brokerId, BrokerAction.DRAIN, Wire.Effect.APPLIED);
    }

    /** Ends a drain. Completes once the broker again leads the partitions for which it is preferred and in sync. */
    public CompletableFuture<BrokerStatus> undrainBroker(int brokerId) {
        return alterBroker(brokerId, BrokerAction.UNDRAIN, Wire.Effect.APPLIED);
    }

    /** Retires a broker id permanently. Fails with POLICY_VIOLATION while the broker runs or holds replicas. */
    public CompletableFuture<BrokerStatus> removeBroker(int brokerId) {
        return alterBroker(brokerId, BrokerAction.REMOVE, Wire.Effect.APPLIED);
    }

    /** Drains, undrains or removes a broker. A dry run returns the broker's current status. */
    public CompletableFuture<BrokerStatus> alterBroker(int brokerId, BrokerAction action, Wire.Effect effect) {
        return calls.ask(AdminRequests.alterBroker(brokerId, action, effect));
    }

    /** Returns the obstacles to stopping these brokers together now, at most 1,000; empty if that is safe. */
    public CompletableFuture<List<StopObstacle>> checkStop(List<Integer> brokerIds) {
        return calls.read(AdminRequests.checkStop(brokerIds));
    }

    /**
     * Makes the controller of this epoch resign, unless that epoch has already ended. Returns the epoch, without
     * waiting for the next election.
     */
    public CompletableFuture<Integer> resignController(int controllerEpoch) {
        return resignController(controllerEpoch, Wire.Effect.APPLIED);
    }

    /** As {@link #resignController(int)}, optionally as a dry run. */
    public CompletableFuture<Integer> resignController(int controllerEpoch, Wire.Effect effect) {
        var request = AdminRequests.resignController(controllerEpoch).withEffect(effect);
        return effect == Wire.Effect.VALIDATE_ONLY ? calls.read(request) : calls.ask(request);
    }

    /**
     * Changes the setting overrides of one broker, or those for all brokers. Returns all overrides of that scope once
     * the change is durable. Fails with INVALID_CONFIG for a key that needs a restart.
     */
    public CompletableFuture<SortedMap<String, String>> alterBrokerConfigs(ConfigChange change, Wire.Effect effect) {
        return calls.ask(AdminRequests.alterBrokerConfigs(change, effect));
    }

    /**
     * Raises the cluster's {@link StorageFormat} to at least {@code format}, which cannot be undone. Fails with POLICY_VIOLATION while a
     * broker does not support it, or one that holds replicas is down.
     */
    public CompletableFuture<StorageFormat.Upgrade> upgradeFormat(int format, Wire.Effect effect) {
        return calls.ask(AdminRequests.upgradeFormat(format, effect));
    }

    /** As {@link #alterMirror(MirrorChange, Wire.Effect)}, applied. */
    public CompletableFuture<String> alterMirror(MirrorChange change) {
        return alterMirror(change, Wire.Effect.APPLIED);
    }

    /**
     * Changes a link or its topics, and completes with the link's name once that is durable. It does not ask the source: a switch or a
     * truncation is carried out as given.
     *
     * @throws IllegalArgumentException for {@link MirrorChange.AddTopic}, which only a link itself may ask for
     */
    public CompletableFuture<String> alterMirror(MirrorChange change, Wire.Effect effect) {
        return calls.ask(AdminRequests.alterMirror(change, effect));
    }

    /** Returns the ACLs and super users, as known to whichever broker responds. */
    public CompletableFuture<AclPolicy> describeAcls() {
        return calls.read(AdminRequests.describeAcls());
    }

    /** Creates and deletes ACLs, all or none. Returns those actually created or deleted, once the change is durable. */
    public CompletableFuture<AclChange> alterAcls(AclChange change, Wire.Effect effect) {
        return calls.ask(AdminRequests.alterAcls(change, effect));
    }

    /** Returns the SASL users, as known to whichever broker responds. */
    public CompletableFuture<List<User>> describeUsers() {
        return calls.read(AdminRequests.describeUsers());
    }

    /** Creates, changes or deletes a SASL user; completes when that is durable. */
    public CompletableFuture<UserChange.Result> alterUser(UserChange change) {
        return alterUser(change, Wire.Effect.APPLIED);
    }

    /** As {@link #alterUser(UserChange)}, optionally as a dry run. */
    public CompletableFuture<UserChange.Result> alterUser(UserChange change, Wire.Effect effect) {
        return calls.change(AdminRequests.alterUser(change).withEffect(effect));
    }

    /** Returns all quotas, as known to whichever broker responds. */
    public CompletableFuture<List<ClientQuota>> describeQuotas() {
        return calls.read(AdminRequests.describeQuotas());
    }

    /** Changes quotas, all or none. Returns what each change's entity had before, once the changes are durable. */
    public CompletableFuture<List<ClientQuota>> alterQuotas(List<QuotaChange> changes, Wire.Effect effect) {
        return calls.ask(AdminRequests.alterQuotas(changes, effect));
    }

    /** Returns which clients use one broker, and which it throttles. Not retried. */
    public CompletableFuture<BrokerUsage> describeUsage(Endpoint broker) {
        return calls.askAt(broker, AdminRequests.describeUsage());
    }

    /**
     * Asks several brokers at once which clients use them. The result names a broker that is down, fails or takes more than three
     * seconds; the call fails if no broker gives its usage.
     *
     * @param brokerIds empty for all brokers
     */
    public CompletableFuture<ClusterUsage> surveyUsage(Set<Integer> brokerIds) {
        return describeLiveBrokers()
                .thenCompose(metadata -> new UsageSurvey(this::describeUsage, cluster.loop(), timeout)
                        .ask(metadata.brokers(), describeBrokers(), brokerIds));
    }

    /**
     * Closes the connections and releases the runtime. Pending futures and later calls fail with {@link
     * ErrorCode#REQUEST_TIMED_OUT}; a change that was already sent may still take effect. Closing again does nothing.
     */
    @Override
    public void close() {
        if (closing.getAndSet(true)) {
            return;
        }
        if (cluster.loop().inLoop()) {
            closeOnLoop();
        } else {
            CompletableFuture.runAsync(this::closeOnLoop, cluster.loop()).join();
        }
        releaseRuntime.run();
    }

    private void closeOnLoop() {
        futures.close();
        groups.close();
        transactions.close();
        brokers.close();
        cluster.close();
    }
}
