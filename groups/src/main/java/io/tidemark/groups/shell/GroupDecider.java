package io.tidemark.groups.shell;

import io.tidemark.groups.Decision;
import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.Evictable;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.Evict;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Tick;
import io.tidemark.groups.GroupEvent.TopicsChanged;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.GroupShard;
import io.tidemark.groups.Now;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.ClassicDescription;
import io.tidemark.groups.Response.ConsumerDescription;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.Listed;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.Topics;
import io.tidemark.groups.shell.ShardWriter.Await;
import io.tidemark.groups.shell.ShardWriter.Entry;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Binds a {@link GroupShard} to the shell. */
record GroupDecider(
        GroupShard shard,
        int maxBatchBytes,
        Supplier<Topics> topics,
        GroupMetrics metrics,
        ExpiryLog expiries,
        SavePacer saves)
        implements Decider<GroupEvent, Response> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupDecider.class);

    @Override
    public GroupEvent firstEvent() {
        return new TopicsChanged(topics.get());
    }

    @Override
    public GroupEvent tick() {
        return new Tick();
    }

    @Override
    public OptionalLong decide(
            GroupEvent event,
            Now now,
            long heapBytesElsewhere,
            ShardWriter<Response> writer,
            Consumer<GroupEvent> feedback) {
        if (event instanceof ShareRequest.Save save) {
            saves.add(save, now.monotonicMs(), writer);
        } else {
            apply(event, now, heapBytesElsewhere, writer);
        }
        if (!saves.isEmpty()) {
            saves.release(
                    now.monotonicMs(),
                    writer,
                    save -> apply(save, now, heapBytesElsewhere, writer),
                    () -> feedback.accept(tick()));
        }
        return saves.deadlineMs(shard.nextDeadlineMs());
    }

    private Decision apply(GroupEvent event, Now now, long heapBytesElsewhere, ShardWriter<Response> writer) {
        long rebalances = shard.rebalances();
        Decision decision = shard.decide(event, now, heapBytesElsewhere);
        metrics.rebalanced(shard.rebalances() - rebalances);
        write(decision.records(), now, writer);
        shard.warnings().forEach((id, text) -> LOG.warn("the group \"{}\" {}", Escapes.printable(id), text));
        if (event instanceof Tick) {
            logExpiries(decision.records(), now);
        }
        for (Reply reply : decision.replies()) {
            Await await = needsLeadership(event, reply) ? Await.LEADERSHIP : awaited(reply);
            String group = reply.groups().isEmpty() ? "" : reply.groups().getFirst();
            if (event instanceof GroupEvent.CommitInTransaction) {
                writer.respondPatiently(reply.token(), reply.response(), entries(reply.response()), await, group);
            } else {
                writer.respond(reply.token(), reply.response(), entries(reply.response()), await, group);
            }
        }
        return decision;
    }

    private void write(List<GroupRecord> records, Now now, ShardWriter<Response> writer) {
        List<Entry> entries = new ArrayList<>(records.size());
        long bytes = 0;
        for (GroupRecord record : records) {
            if (bytes + record.size() > maxBatchBytes) {
                writer.add(entries, bytes, now.wallMs());
                entries = new ArrayList<>();
                bytes = 0;
            }
            Value value = record.value();
            entries.add(new Entry(
                    record.key().group(),
                    RecordCodec.encode(record.key()),
                    value == null ? null : RecordCodec.encode(value)));
            bytes += record.size();
        }
        writer.add(entries, bytes, now.wallMs());
        long offsets = records.stream()
                .filter(record -> record.value() instanceof Offset offset && !offset.isCopied())
                .count();
        if (offsets > 0) {
            writer.afterCommit(entries.getFirst().owner(), () -> metrics.committed(offsets));
        }
    }

    /** Of all timers only retention deletes offsets and groups, and one tick writes for one group. */
    private void logExpiries(List<GroupRecord> records, Now now) {
        List<RecordKey> deleted = records.stream()
                .filter(record -> record.value() == null)
                .map(GroupRecord::key)
                .toList();
        long offsets = deleted.stream()
                .filter(key -> key.kind() == RecordKey.Kind.OFFSET)
                .count();
        boolean isGroupGone = deleted.stream().anyMatch(key -> key.kind() == RecordKey.Kind.HEAD);
        if (offsets > 0 || isGroupGone) {
            expiries.expired(
                    "group",
                    deleted.getFirst().group(),
                    offsets + " offsets expired" + (isGroupGone ? "; the group is empty and was deleted" : ""),
                    now.monotonicMs());
        }
    }

    /** Without that proof a deposed coordinator could return what its successor has overwritten, or fence a claim that its successor gave. */
    private static boolean needsLeadership(GroupEvent event, Reply reply) {
        return event instanceof FetchOffsets
                || event instanceof ShareRequest.ReadStates
                || reply.response() instanceof ShareResponse.Fenced;
    }

    private static Await awaited(Reply reply) {
        if (reply.awaitsAllGroups() || reply.groups().size() > 1) {
            return Await.ALL;
        }
        return reply.groups().isEmpty() ? Await.NOTHING : Await.OWNER;
    }

    /** Only the responses that can be much larger than their requests. */
    private static int entries(Response response) {
        return switch (response) {
            case Fetched fetched -> fetched.offsets().size();
            case ShareResponse.Claimed claimed -> claimed.state().runs().size();
            case ShareResponse.States read ->
                read.states().values().stream()
                        .mapToInt(state -> 2 + state.runs().size())
                        .sum();
            case ShareResponse.ShareDescription group -> group.members().size();
            case Listed listed -> listed.groups().size();
            case Assigned assigned
            when assigned.assignment() != null -> assigned.assignment().size();
            case ClassicDescription group -> group.members().size();
            case ConsumerDescription group -> group.members().size();
            default -> 0;
        };
    }

    /** A heartbeat that only renews a session adds little to the backlog, and refusing it would evict a healthy member. Saves are paced. */
    @Override
    public boolean ignoresBacklog(GroupEvent request) {
        return request instanceof Heartbeat
                || request instanceof ShareRequest.Save
                || (request instanceof ShareRequest.ShareHeartbeat share
                        && share.epoch() > 0
                        && share.topics() == null
                        && share.rackId() == null)
                || (request instanceof ConsumerHeartbeat heartbeat
                        && heartbeat.epoch() > 0
                        && heartbeat.topics() == null
                        && heartbeat.pattern() == null
                        && heartbeat.owned() == null
                        && heartbeat.rackId() == null
                        && heartbeat.assignor() == null);
    }

    @Override
    public Set<String> unreadable() {
        return shard.unreadable();
    }

    @Override
    public long heapBytes() {
        return shard.heapBytes();
    }

    @Override
    public long memoryRefusals() {
        return shard.memoryRefusals();
    }

    @Override
    public Optional<Evictable> evictable(long nowMs) {
        return shard.evictable(nowMs);
    }

    @Override
    public GroupEvent eviction() {
        return new Evict();
    }

    @Override
    public List<Long> unload() {
        return Stream.concat(shard.unload().stream().map(Reply::token), saves.unload().stream())
                .toList();
    }
}
