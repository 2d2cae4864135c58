package io.tidemark.sim.groups;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.ClassicHead;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerHead;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Head;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.Done;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.PartitionResults;
import io.tidemark.groups.Response.Synced;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks G1, G3, G4, G5 and G7 for one group. The oracle is the sequence of batches that the replicas of the offsets topic have committed,
 * replayed here without compaction. Each committed record is checked against the requests, and each response against the images. The
 * metadata of an offset is the number of the exchange that committed it.
 */
final class GroupChecks {
    private static final Set<GroupError> FENCED = EnumSet.of(
            GroupError.UNKNOWN_MEMBER_ID,
            GroupError.ILLEGAL_GENERATION,
            GroupError.FENCED_INSTANCE_ID,
            GroupError.STALE_MEMBER_EPOCH);

    private final String group;
    private final Consumer<Coverage> count;
    private final List<GroupImage> images = new ArrayList<>(List.of(GroupImage.NONE));
    private final List<Exchange> exchanges = new ArrayList<>();
    private final List<Exchange> unchecked = new ArrayList<>();
    private final List<Exchange> deletions = new ArrayList<>();

    /** By member id, the last epoch that reached it with an assignment. */
    private final SortedMap<String, Integer> epochs = new TreeMap<>();

    /** Members whose last join arrived after a later heartbeat. */
    private final SortedSet<String> joinedLate = new TreeSet<>();

    /** Members that were removed, and stored again for such a join. Their processes are as fenced as before. */
    private final SortedSet<String> revived = new TreeSet<>();

    /** By member id, the index of the image that its first KIP-848 heartbeat met. */
    private final SortedMap<String, Integer> firstSeen = new TreeMap<>();

    private int lastDeletion = -1;
    private boolean isSuspended;

    /** Members from before a loss, which may hold partitions and epochs that the coordinator has forgotten. */
    private final SortedSet<String> misled = new TreeSet<>();

    /** Also those that have started over: an earlier commit can still arrive, with an epoch that is in use again. */
    private final SortedSet<String> everMisled = new TreeSet<>();

    GroupChecks(String group, Consumer<Coverage> count) {
        this.group = group;
        this.count = count;
    }

    GroupImage image() {
        return images.getLast();
    }

    /** A disaster took committed records of the group, so its history does not tell what the coordinator must do. */
    void suspend() {
        count.accept(Coverage.EXCUSED);
        isSuspended = true;
        for (GroupImage image : images) {
            misled.addAll(image.all(ClassicMember.class).keySet());
            misled.addAll(image.all(ConsumerMember.class).keySet());
        }
        everMisled.addAll(misled);
        epochs.clear();
    }

    /** The checks go on from what the coordinator's log has now. */
    void resume(SortedMap<RecordKey, Value> left) {
        SortedMap<RecordKey, Value> own = new TreeMap<>(left);
        own.keySet().removeIf(key -> !key.group().equals(group));
        images.add(new GroupImage(own));
        isSuspended = false;
    }

    /** The member has dropped all that it was given, and its open calls. */
    void startsOver(String memberId) {
        misled.remove(memberId);
    }

    /** The metadata for the offsets of the next request. */
    String nextStamp() {
        return Integer.toString(exchanges.size());
    }

    Exchange arrived(GroupEvent.Request request, boolean isLate, BooleanSupplier isServerAlive) {
        Exchange exchange = new Exchange(request, images.size() - 1, isServerAlive);
        exchanges.add(exchange);
        if (request instanceof DeleteGroups) {
            deletions.add(exchange);
        } else if (request instanceof ConsumerHeartbeat heartbeat) {
            firstSeen.putIfAbsent(heartbeat.member().memberId(), exchange.since);
            if (heartbeat.epoch() == ConsumerHeartbeat.JOIN && isLate) {
                joinedLate.add(heartbeat.member().memberId());
            } else if (heartbeat.epoch() == ConsumerHeartbeat.JOIN) {
                joinedLate.remove(heartbeat.member().memberId());
                revived.remove(heartbeat.member().memberId());
            }
        }
        return exchange;
    }

    /** The coordinator responds. The response is checked after the event, when its batches are known to be committed. */
    void responded(Exchange exchange, Response response) {
        if (exchange.response != null) {
            throw violation("RespondedOnce", "G5", "a second response " + response + " to " + exchange);
        }
        exchange.response = response;
        unchecked.add(exchange);
    }

    /** The requests that a running process has not responded to. */
    List<Exchange> open() {
        return exchanges.stream()
                .filter(each -> each.response == null && each.isServerAlive.getAsBoolean())
                .toList();
    }

    /** The group's records of one committed batch. Decisions can share a batch, so each record gives an image. */
    void committed(List<GroupRecord> batch) {
        if (isSuspended) {
            for (GroupRecord record : batch) {
                if (record.key().kind() == RecordKey.Kind.HEAD && record.value() == null) {
                    lastDeletion = images.size();
                }
                advance(record);
            }
            return;
        }
        int first = images.size() - 1;
        for (GroupRecord record : batch) {
            GroupImage before = image();
            if (record.value() instanceof Offset offset) {
                checkCommit(record.key(), offset, before);
            } else if (record.key().kind() == RecordKey.Kind.OFFSET
                    && deletions.stream().noneMatch(this::mayDelete)) {
                // No offset is old enough to expire.
                throw violation("CommitsKept", "G1", "nobody asked to delete " + record.key());
            } else if (record.key().kind() == RecordKey.Kind.HEAD) {
                checkHead((Head) record.value(), before.epoch());
                countConversion(record.value(), before);
            } else if (!GuestChecks.keepsOwner(before, record)) {
                throw violation("ConversionKeepsOwners", "G7", record + " follows " + before);
            }
            advance(record);
        }
        checkMembers(images.get(first), image());
        if (lastDeletion <= first
                && !(images.get(first).head() instanceof ConsumerHead)
                && !(image().head() instanceof ConsumerHead)
                && image().epoch() == images.get(first).epoch()) {
            checkSameAssignment(images.get(first), image());
        }
    }

    private void advance(GroupRecord record) {
        if (record.value() instanceof ConsumerMember
                && !image().values().containsKey(record.key())
                && joinedLate.contains(record.key().name())) {
            revived.add(record.key().name());
        }
        images.add(image().with(record));
    }

    private void checkHead(@Nullable Head head, int epochBefore) {
        if (head == null) {
            lastDeletion = images.size();
        } else if (head.epoch() < epochBefore) {
            throw violation("EpochsRise", "G3", "the stored epoch falls from " + epochBefore + " to " + head.epoch());
        } else if (head.epoch() > epochBefore && head.emptySinceMs() == GroupRecord.NOT_EMPTY) {
            count.accept(head instanceof ClassicHead ? Coverage.CLASSIC_REBALANCES : Coverage.CONSUMER_REBALANCES);
        }
    }

    private void countConversion(@Nullable Value head, GroupImage before) {
        if (head instanceof ConsumerHead && !before.all(ClassicMember.class).isEmpty()) {
            count.accept(Coverage.UPGRADES);
        } else if (head instanceof ClassicHead
                && !before.all(ConsumerMember.class).isEmpty()) {
            count.accept(Coverage.DOWNGRADES);
        }
    }

    private boolean mayDelete(Exchange deletion) {
        return deletion.response instanceof Done ? unchecked.contains(deletion) : !deletion.isRefused();
    }

    private void checkCommit(RecordKey key, Offset offset, GroupImage before) {
        Exchange exchange = exchanges.get(Integer.parseInt(offset.metadata()));
        CommitOffsets request = (CommitOffsets) exchange.request;
        Commit asked = request.offsets().get(new TopicPartition(key.name(), key.partition()));
        if (asked == null || asked.offset() != offset.offset()) {
            throw violation("CommitsKept", "G1", key + " is " + offset + " after " + exchange);
        }
        if (exchange.isRefused() || !mayCommit(request, key.partition(), before)) {
            throw violation("FencedCommits", "G4", exchange + " was stored after " + before);
        }
    }

    private boolean mayCommit(CommitOffsets request, int partition, GroupImage image) {
        String id = request.member().memberId();
        if (request.epoch() < 0) {
            return image.all(ClassicMember.class).isEmpty()
                    && image.all(ConsumerMember.class).isEmpty();
        }
        if (image.head() instanceof ClassicHead head) {
            // A generation is stored only when it gets its assignment.
            return request.epoch() > head.epoch()
                    || (request.epoch() == head.epoch()
                            && image.all(ClassicMember.class).containsKey(id));
        }
        return image.all(ConsumerMember.class).containsKey(id)
                && (revived.contains(id)
                        // As in a classic group, the current generation may commit any partition.
                        || image.guestGeneration(id).equals(Optional.of(request.epoch()))
                        || everMisled.contains(id)
                        || image.holders(partition).stream().allMatch(id::equals));
    }

    private void checkMembers(GroupImage before, GroupImage after) {
        after.instances().forEach((instance, ids) -> {
            if (ids.size() > 1) {
                throw violation("OneInstance", "G4", "instance " + instance + " has the members " + ids);
            }
            if (!ids.equals(before.instances().getOrDefault(instance, ids))) {
                count.accept(Coverage.STATIC_RETURNS);
            }
        });
        List<PartitionId> held = after.all(ConsumerMember.class).values().stream()
                .flatMap(GroupImage::held)
                .toList();
        if (held.stream().distinct().count() < held.size()) {
            throw violation("OneOwner", "G3", "two members hold one partition in " + after);
        }
    }

    private void checkSameAssignment(GroupImage before, GroupImage after) {
        SortedMap<String, String> expected = assignments(before);
        // Members may leave a generation only if a load would then replace it.
        if (after.head() instanceof ClassicHead head && head.leader().isEmpty()) {
            expected.keySet().retainAll(assignments(after).keySet());
        }
        if (!expected.equals(assignments(after))) {
            throw violation(
                    "OneAssignment",
                    "G3",
                    "generation " + after.epoch() + " has " + assignments(before) + " and " + assignments(after));
        }
    }

    /** By instance id, or member id if there is none. */
    private static SortedMap<String, String> assignments(GroupImage image) {
        SortedMap<String, String> found = new TreeMap<>();
        image.all(ClassicMember.class)
                .forEach((id, member) -> found.put(
                        Objects.requireNonNullElse(member.instanceId(), id),
                        Arrays.toString(member.assignment().toArray())));
        return found;
    }

    /** To be called after each event, when its batches have been passed to {@link #committed}. */
    void checkResponses() {
        for (Exchange exchange : unchecked) {
            // The replicas of a process that ended in the event of its response were not seen any more.
            if (!isSuspended && exchange.isServerAlive.getAsBoolean()) {
                check(exchange);
            }
        }
        unchecked.clear();
    }

    private void check(Exchange exchange) {
        GroupEvent.Request request = exchange.request;
        Response response = exchange.response;
        if (request instanceof CommitOffsets commit) {
            checkCommitResponse(exchange, commit);
        } else if (response instanceof Fetched fetched) {
            count.accept(Coverage.FETCHES);
            SortedSet<TopicPartition> asked = ((FetchOffsets) request).partitions();
            require(exchange, exchange.since, "CommitsKept", "G1", image -> {
                SortedMap<TopicPartition, Offset> offsets = image.offsets();
                offsets.keySet().removeIf(partition -> asked != null && !asked.contains(partition));
                return offsets.equals(fetched.offsets());
            });
        } else if (request instanceof DeleteGroups && response instanceof Done) {
            count.accept(Coverage.DELETIONS);
            require(
                    exchange,
                    exchange.since + 1,
                    "CommitsKept",
                    "G1",
                    image -> image.values().isEmpty());
        } else if (request instanceof Sync sync && response instanceof Synced synced) {
            require(exchange, 0, "OneAssignment", "G3", image -> {
                ClassicMember member =
                        image.all(ClassicMember.class).get(sync.member().memberId());
                return member == null
                        ? GuestChecks.justifies(image, sync, synced)
                        : image.epoch() == sync.generation()
                                && member.assignment().equals(synced.assignment());
            });
        } else if (response instanceof Assigned assigned && assigned.assignment() != null) {
            require(exchange, 0, "OneAssignment", "G3", image -> {
                ConsumerMember member = image.all(ConsumerMember.class).get(assigned.memberId());
                return member != null
                        && member.ownership().epoch() == assigned.epoch()
                        && member.ownership().assigned().keySet().equals(assigned.assignment());
            });
        }
    }

    private void checkCommitResponse(Exchange exchange, CommitOffsets commit) {
        if (exchange.response instanceof PartitionResults results) {
            count.accept(Coverage.COMMITS);
            commit.offsets().forEach((partition, asked) -> {
                if (results.errors().get(partition) == GroupError.NONE) {
                    require(
                            exchange,
                            exchange.since,
                            "CommitsKept",
                            "G1",
                            image -> image.values().get(RecordKey.offset(group, partition)) instanceof Offset stored
                                    && stored.metadata().equals(asked.metadata()));
                }
            });
        } else if (exchange.response instanceof Failed failed
                && commit.epoch() >= 0
                && FENCED.contains(failed.error())) {
            count.accept(Coverage.FENCED_COMMITS);
        }
    }

    /** One of the committed images from that index on must justify the response. */
    private void require(Exchange exchange, int from, String name, String rule, Predicate<GroupImage> justifies) {
        for (int i = images.size() - 1; i >= from; i--) {
            if (justifies.test(images.get(i))) {
                return;
            }
        }
        throw violation(name, rule, exchange + ", but committed is " + image());
    }

    /** An assignment reaches a member. */
    void received(String memberId, int epoch) {
        if (misled.contains(memberId)) {
            return;
        }
        Integer before = epochs.put(memberId, epoch);
        // The epochs of a deleted group begin again, and a KIP-848 member keeps its id.
        boolean sawDeletion = firstSeen.getOrDefault(memberId, lastDeletion) < lastDeletion;
        if (!sawDeletion && before != null && before > epoch) {
            throw violation("EpochsRise", "G3", memberId + " gets epoch " + epoch + " after " + before);
        }
    }

    /** All these applications read the partition now; at most one may still be a member with a right to it. */
    void checkOwners(int partition, List<Application> owners) {
        if (isSuspended || owners.size() < 2) {
            return;
        }
        List<Application> unfenced = owners.stream()
                .filter(owner -> !misled.contains(owner.memberId()) && !isFenced(owner, partition))
                .toList();
        if (unfenced.size() > 1) {
            throw violation("OneOwner", "G3", unfenced + " read partition " + partition + " in " + image());
        }
        count.accept(Coverage.FENCED_OWNERS);
    }

    private boolean isFenced(Application owner, int partition) {
        String id = owner.memberId();
        GroupImage image = image();
        if (image.all(ClassicMember.class).containsKey(id)) {
            return owner.epoch() != image.epoch();
        }
        boolean isBehind = image.guestGeneration(id).orElse(owner.epoch()) != owner.epoch();
        return !image.all(ConsumerMember.class).containsKey(id)
                || ((isBehind || revived.contains(id))
                        && !image.holders(partition).contains(id));
    }

    Violation violation(String name, String rule, String what) {
        return new Violation(name, rule + ": group " + group + ": " + what);
    }
}
