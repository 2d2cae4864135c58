package io.tidemark.groups;

import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupEvent.CommitInTransaction;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.DeleteOffsets;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.GroupEvent.Sync;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes a request to its group, which it creates or converts if the request's protocol calls for that. */
final class GroupRouter {
    private final ShardContext shard;
    private final GroupTable groups;
    private final Offsets offsets;
    private final PendingOffsets pendingOffsets;
    private final HeldJoins heldJoins;

    GroupRouter(
            ShardContext shard,
            GroupTable groups,
            Offsets offsets,
            PendingOffsets pendingOffsets,
            HeldJoins heldJoins) {
        this.shard = shard;
        this.groups = groups;
        this.offsets = offsets;
        this.pendingOffsets = pendingOffsets;
        this.heldJoins = heldJoins;
    }

    void handle(GroupRequest request) {
        if (groups.isQueue(request.group())) {
            ShareGroup.checkProtocol(request);
        }
        // Tools describe a group, and list all its offsets, before they delete it. Consumers name their partitions.
        boolean leadsToDeletion = request instanceof GroupEvent.Describe
                || request instanceof ShareRequest.ReadStates
                || (request instanceof FetchOffsets fetch && fetch.partitions() == null)
                || (request instanceof GroupEvent.Validation validation && validation.change() instanceof DeleteGroups);
        if (!leadsToDeletion) {
            groups.checkReadable(request.group());
        }
        if (request instanceof Join join) {
            Group group = groupForJoin(join);
            if (!heldJoins.holds(group, join)) {
                hostOf(group).join(join);
                groups.register(group);
            }
        } else if (request instanceof Sync sync) {
            hostOf(groups.find(sync.group())).sync(sync);
        } else {
            shard.reply(new Reply(request.token(), respond(request), List.of(request.group()), false));
        }
    }

    private Response respond(GroupRequest request) {
        String id = request.group();
        return switch (request) {
            case Heartbeat heartbeat -> classicHeartbeat(heartbeat);
            case Leave leave -> {
                Group group = groups.findOrEmpty(id);
                yield group instanceof ConsumerGroup consumers
                        ? consumers.leave(leave)
                        : ((ClassicGroup) group).leave(leave);
            }
            case ConsumerHeartbeat heartbeat -> consumerHeartbeat(heartbeat);
            case CommitOffsets commit -> {
                Group group = commit.epoch() < 0 ? groups.findOrCreate(id) : groups.existing(id);
                heldJoins.onCommit(group, commit);
                yield groups.update(group, () -> offsets.commit(group, commit));
            }
            case CommitInTransaction commit -> {
                Group group = commit.commit().epoch() < 0 ? groups.findOrCreate(id) : groups.existing(id);
                heldJoins.onCommit(group, commit.commit());
                yield groups.update(group, () -> pendingOffsets.commit(group, commit));
            }
            case FetchOffsets fetch -> offsets.fetch(groups.findOrEmpty(id), fetch);
            case DeleteOffsets delete -> {
                Group group = groups.existing(id);
                yield groups.update(group, () -> offsets.delete(group, delete));
            }
            case ShareRequest share -> respondAsQueue(share);
            case GroupEvent.Validation validation -> validate(validation);
            default -> groups.existing(id).describe();
        };
    }

    private Response respondAsQueue(ShareRequest request) {
        Group group = groups.findOrEmpty(request.group());
        if (!(group instanceof ShareGroup) && ShareGroup.isCreatedBy(request)) {
            checkNamed(request.group());
            ShareGroup.checkUnused(group.stored);
            group = ShareGroup.create(groups.findOrCreate(request.group()));
        }
        if (!(group instanceof ShareGroup queue)) {
            return ShareGroup.respondWithout(group.stored, request);
        }
        heldJoins.check(queue, request);
        return shard.validateOnly ? queue.respond(request) : groups.update(queue, () -> queue.respond(request));
    }

    private Response validate(GroupEvent.Validation request) {
        shard.validateOnly = true;
        try {
            return request.change() instanceof GroupRequest change ? respond(change) : groups.delete(request.group());
        } finally {
            shard.validateOnly = false;
        }
    }

    private Group groupForJoin(Join request) {
        checkNamed(request.group());
        Group group = request.member().memberId().isEmpty()
                ? groups.findOrCreate(request.group())
                : groups.findOrEmpty(request.group());
        return group instanceof ClassicGroup || !group.isEmpty() ? group : new ClassicGroup(group.stored, shard);
    }

    static ClassicHost hostOf(@Nullable Group group) {
        if (group instanceof ClassicGroup classic) {
            return classic;
        } else if (group instanceof ConsumerGroup consumers) {
            return consumers.guests;
        }
        throw Refusal.unknownMember();
    }

    /** However the last member of KIP-848 went, a guest's heartbeat follows, so only that converts a group back. */
    private Response classicHeartbeat(Heartbeat request) {
        Group group = groups.find(request.group());
        Response response = hostOf(group).heartbeat(request);
        Optional<ClassicGroup> converted =
                group instanceof ConsumerGroup consumers ? Conversion.back(consumers) : Optional.empty();
        converted.ifPresent(groups::register);
        return converted.isPresent() ? ClassicHost.REJOIN : response;
    }

    private Response consumerHeartbeat(ConsumerHeartbeat request) {
        checkNamed(request.group());
        boolean joins = request.epoch() == ConsumerHeartbeat.JOIN;
        Group group = joins ? groups.findOrCreate(request.group()) : groups.findOrEmpty(request.group());
        heldJoins.check(group, request);
        ConsumerGroup next = group instanceof ConsumerGroup same ? same : new ConsumerGroup(group.stored, shard);
        Supplier<Response> heartbeat = () -> groups.update(next, () -> next.heartbeat(request));
        return joins && group instanceof ClassicGroup classic && !group.isEmpty()
                ? shard.writeFor(group.stored, Conversion.forward(classic), heartbeat)
                : heartbeat.get();
    }

    /** Offsets may be stored under the empty group id, as in Kafka, but nobody may join it. */
    private static void checkNamed(String id) {
        Refusal.unless(!id.isEmpty(), GroupError.INVALID_GROUP_ID, "the group id is empty");
    }
}
