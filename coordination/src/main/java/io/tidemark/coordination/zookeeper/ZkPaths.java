package io.tidemark.coordination.zookeeper;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorLink;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Where things stand in ZooKeeper. All paths are absolute below the chroot; the last column names
 * the writer.
 *
 * <pre>
 * /cluster/id                            identity and storage format        first broker, controller
 * /brokers/ids/&lt;id&gt;                      registration, ephemeral            that broker
 * /brokers/incarnations/&lt;id&gt;             incarnation                        controller
 * /brokers/health/&lt;id&gt;                   unresponsive brokers, ephemeral    that broker
 * /brokers/mark-&lt;id&gt;                     how far the broker has seen        that broker
 * /brokers/clocks-behind/&lt;id&gt;            until when its clock was behind    that broker
 * /brokers/elections-&lt;session&gt;           guards its writes, ephemeral       an elected broker
 * /controller                            who is controller, ephemeral       that broker
 * /controller_epoch                      guards every controller write      controller
 * /topics/&lt;topic&gt;                        id, partitions as first placed     controller
 * /topics/&lt;topic&gt;/partitions/&lt;n&gt;/state   replicas, leader, ISR, epochs      controller
 * /config/brokers                        drained, removed, overrides        controller
 * /config/groups                         overrides of all groups            any broker, by version
 * /config/link-&lt;name&gt;                    a link, from format 3 on           controller
 * /config/topics/&lt;topic&gt;                 overrides of the broker's defaults controller
 * /admin/deletions/&lt;topic id&gt;            who has yet to delete a topic      controller
 * /admin/deletions/&lt;topic id&gt;.tier       a pending purge of its tier        controller
 * /admin/reassignments/&lt;id&gt;              owner, state, throttle, progress   controller
 * /admin/reassignments/&lt;id&gt;/&lt;n&gt;          a chunk of its moves               controller
 * /admin/restored                        a restore that awaits its fence    any broker, an operator
 * /producer_id_block                     last block handed out              controller
 * /acls                                  who may do what                    any broker, by version
 * /users                                 SASL credentials                   any broker, by version
 * /acls/&lt;chunk&gt;, /users/&lt;chunk&gt;          some of them, from format 3 on     any broker, once
 * /acls_writers/&lt;n&gt;, /users_writers/&lt;n&gt;  who writes next, ephemeral         that broker
 * /quotas                                quotas of clients                  any broker, by version
 * </pre>
 */
public final class ZkPaths {
    public static final String CLUSTER = "/cluster";
    public static final String CLUSTER_ID = "/cluster/id";
    public static final String BROKERS = "/brokers";
    public static final String BROKER_IDS = "/brokers/ids";
    public static final String BROKER_INCARNATIONS = "/brokers/incarnations";
    public static final String BROKER_HEALTH = "/brokers/health";
    public static final String CLOCKS_BEHIND = "/brokers/clocks-behind";
    public static final String ELECTIONS_PREFIX = "/brokers/elections-";
    public static final String CONTROLLER = "/controller";
    public static final String CONTROLLER_EPOCH = "/controller_epoch";
    public static final String TOPICS = "/topics";
    public static final String CONFIG = "/config";
    public static final String BROKER_POLICY = "/config/brokers";
    public static final String CONFIG_TOPICS = "/config/topics";
    public static final String CONFIG_GROUPS = "/config/groups";
    public static final String ADMIN = "/admin";
    public static final String DELETIONS = "/admin/deletions";
    public static final String REASSIGNMENTS = "/admin/reassignments";
    public static final String PRODUCER_ID_BLOCK = "/producer_id_block";
    public static final String ACLS = "/acls";
    public static final String USERS = "/users";
    public static final String QUOTAS = "/quotas";

    /** Empty persistent nodes that must exist before anything else, parents first. */
    public static final List<String> SKELETON = List.of(
            CLUSTER,
            BROKERS,
            BROKER_IDS,
            BROKER_INCARNATIONS,
            TOPICS,
            CONFIG,
            CONFIG_TOPICS,
            ADMIN,
            DELETIONS,
            REASSIGNMENTS);

    private static final String PURGE_SUFFIX = ".tier";
    private static final String LINK_PREFIX = "link-";

    private ZkPaths() {}

    /** Registration of a broker. */
    public static String broker(int brokerId) {
        return BROKER_IDS + "/" + brokerId;
    }

    /** What a broker has observed about unresponsive brokers. */
    public static String healthReport(int brokerId) {
        return BROKER_HEALTH + "/" + brokerId;
    }

    /** Until when the clock of a broker's machine was behind. */
    public static String clockBehind(int brokerId) {
        return CLOCKS_BEHIND + "/" + brokerId;
    }

    /** An empty node whose version rises each time that session wins the election of the controller. */
    public static String elections(long sessionId) {
        return ELECTIONS_PREFIX + Long.toHexString(sessionId);
    }

    /** Recorded incarnation of a broker. */
    public static String incarnation(int brokerId) {
        return BROKER_INCARNATIONS + "/" + brokerId;
    }

    /** A topic's id and assignment. */
    public static String topic(String topic) {
        return TOPICS + "/" + segment(topic);
    }

    /** Parent of a topic's partitions. */
    public static String partitions(String topic) {
        return topic(topic) + "/partitions";
    }

    /** Parent of a partition's state. */
    public static String partition(TopicPartition partition) {
        return partitions(partition.topic()) + "/" + partition.partition();
    }

    /** State of a partition. */
    public static String partitionState(TopicPartition partition) {
        return partition(partition) + "/state";
    }

    /** A topic's configuration. */
    public static String topicConfig(String topic) {
        return CONFIG_TOPICS + "/" + segment(topic);
    }

    /** A link to another cluster. */
    public static String link(String name) {
        return CONFIG + "/" + LINK_PREFIX + segment(name);
    }

    /** The link's name, if that child of {@link #CONFIG} is a {@link #link}. */
    public static Optional<String> linkName(String childName) {
        return Optional.of(childName)
                .filter(name -> name.startsWith(LINK_PREFIX))
                .map(name -> name.substring(LINK_PREFIX.length()))
                .filter(MirrorLink::isLegalName);
    }

    /** The record of a deletion that some broker has not confirmed. */
    public static String deletion(String topicId) {
        return DELETIONS + "/" + segment(topicId);
    }

    /** The record of a topic whose objects in the bucket are yet to be deleted. */
    public static String purge(String topicId) {
        return deletion(topicId) + PURGE_SUFFIX;
    }

    /** The topic id, if that child of {@link #DELETIONS} is a {@link #purge}. */
    public static Optional<String> purgedTopicId(String childName) {
        int length = childName.length() - PURGE_SUFFIX.length();
        return length > 0 && childName.endsWith(PURGE_SUFFIX)
                ? Optional.of(childName.substring(0, length))
                : Optional.empty();
    }

    /** A reassignment's header. */
    public static String reassignment(String id) {
        return REASSIGNMENTS + "/" + segment(id);
    }

    /** Some of a reassignment's moves. */
    public static String reassignmentChunk(String id, int chunk) {
        return reassignment(id) + "/" + chunk;
    }

    /** Parent of the places of the brokers that wait to change a set such as {@link #ACLS}. */
    public static String writers(String set) {
        return set + "_writers";
    }

    /** The number that a child of {@link #BROKER_IDS}, or of a topic's partitions, is named by; empty for other names. */
    public static OptionalInt number(String childName) {
        boolean digits = !childName.isEmpty()
                && childName.length() <= 10
                && childName.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!digits) {
            return OptionalInt.empty();
        }
        long value = Long.parseLong(childName);
        boolean canonical = value <= Integer.MAX_VALUE && Long.toString(value).equals(childName);
        return canonical ? OptionalInt.of((int) value) : OptionalInt.empty();
    }

    private static String segment(String name) {
        if (name.isEmpty() || name.indexOf('/') >= 0) {
            throw new IllegalArgumentException("not a node name: \"" + name + "\"");
        }
        return name;
    }
}
