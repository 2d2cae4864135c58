package io.tidemark.groups.store;

import com.google.protobuf.ByteString;
import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.ShareHead;
import io.tidemark.groups.GroupRecord.ShareValue;
import io.tidemark.groups.PackedRuns;
import io.tidemark.groups.ShareRecords.Base;
import io.tidemark.groups.ShareRecords.Delta;
import io.tidemark.groups.ShareRecords.Fence;
import io.tidemark.groups.ShareRecords.Progress;
import io.tidemark.groups.ShareRecords.ShareMember;
import io.tidemark.wire.store.v1.GroupValue;
import io.tidemark.wire.store.v1.StoredShareBase;
import io.tidemark.wire.store.v1.StoredShareHead;
import io.tidemark.wire.store.v1.StoredShareMember;
import io.tidemark.wire.store.v1.StoredShareProgress;
import io.tidemark.wire.store.v1.StoredShareRuns;
import io.tidemark.wire.store.v1.StoredShareState;
import java.util.Optional;
import java.util.TreeSet;

/** The values that only a queue stores, as protobuf messages. */
final class ShareValueMapper {
    private ShareValueMapper() {}

    static void encode(ShareValue value, GroupValue.Builder stored) {
        switch (value) {
            case ShareHead head ->
                stored.setShareHead(StoredShareHead.newBuilder()
                        .setEpoch(head.epoch())
                        .setTopicsHash(head.topicsHash())
                        .setChosen(ShareMapper.toWire(head.chosen()))
                        .setNativeFirst(head.isNativeFirst())
                        .setEmptySinceMs(head.emptySinceMs()));
            case ShareMember member -> {
                StoredShareMember.Builder wire = StoredShareMember.newBuilder()
                        .setClientId(member.client().id())
                        .setClientHost(member.client().host())
                        .addAllTopics(member.topics())
                        .setNativeClient(member.isNative());
                Optional.ofNullable(member.rackId()).ifPresent(wire::setRackId);
                stored.setShareMember(wire);
            }
            case Base base ->
                stored.setShareBase(
                        StoredShareBase.newBuilder().setId(base.id()).setRuns(ShareMapper.toWire(base.runs())));
            case Progress progress -> stored.setShareProgress(toStored(progress));
        }
    }

    private static StoredShareProgress.Builder toStored(Progress state) {
        Delta runs = state.runs();
        return StoredShareProgress.newBuilder()
                .setTopic(state.topic())
                .setLeaderEpoch(state.fence().leaderEpoch())
                .setClaim(state.fence().claim())
                .setSequence(state.fence().sequence())
                .setState(ShareMapper.toWire(state.next(), runs.added(), state.epochs(), state.givenUp()))
                .setBaseId(runs.baseId())
                .setDropped(ByteString.copyFrom(runs.dropped().toArray()))
                .setElapsedMs(runs.elapsedMs())
                .setStart(state.start())
                .setNeedsLeader(state.needsLeader());
    }

    static ShareHead fromStored(StoredShareHead head) {
        return new ShareHead(
                head.getEpoch(),
                head.getTopicsHash(),
                ShareMapper.fromWire(head.getChosen()),
                head.getNativeFirst(),
                head.getEmptySinceMs());
    }

    static ShareMember fromStored(StoredShareMember member) {
        return new ShareMember(
                new Client(member.getClientId(), member.getClientHost()),
                member.hasRackId() ? member.getRackId() : null,
                new TreeSet<>(member.getTopicsList()),
                member.getNativeClient());
    }

    static Base fromStored(StoredShareBase base) {
        if (base.getRuns().getPacked().isEmpty()) {
            throw new IllegalArgumentException("a queue's base has no runs");
        }
        return new Base(base.getId(), checked(base.getRuns()));
    }

    static Progress fromStored(StoredShareProgress stored) {
        StoredShareState state = stored.getState();
        Bytes dropped = stored.getDropped().isEmpty()
                ? Bytes.EMPTY
                : new Bytes(stored.getDropped().toByteArray());
        return new Progress(
                stored.getTopic(),
                new Fence(stored.getLeaderEpoch(), stored.getClaim(), stored.getSequence()),
                stored.getStart(),
                state.getNext(),
                new Delta(stored.getBaseId(), dropped, stored.getElapsedMs(), checked(state.getRuns())),
                ShareMapper.epochs(state),
                state.getGivenUp(),
                stored.getNeedsLeader());
    }

    /** Malformed runs must show during the load, where they stop only their own group. */
    private static PackedRuns checked(StoredShareRuns stored) {
        PackedRuns runs = ShareMapper.fromWire(stored);
        var _ = runs.unpack();
        return runs;
    }
}
