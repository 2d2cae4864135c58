package io.tidemark.groups.store;

import com.google.protobuf.ByteString;
import io.tidemark.groups.Bytes;
import io.tidemark.groups.PackedRuns;
import io.tidemark.groups.PackedRuns.Label;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.Cause;
import io.tidemark.groups.share.ShareState.Dead;
import io.tidemark.groups.share.ShareState.EpochStart;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.wire.store.v1.StoredDeadLetters;
import io.tidemark.wire.store.v1.StoredSharePolicy;
import io.tidemark.wire.store.v1.StoredShareRuns;
import io.tidemark.wire.store.v1.StoredShareState;
import java.util.List;
import java.util.Optional;

/** A queue's state and policy as protobuf messages. Malformed runs cause an {@link IllegalArgumentException}, in either direction. */
public final class ShareMapper {
    private ShareMapper() {}

    public static StoredShareState toWire(ShareState state) {
        return toWire(state.next(), PackedRuns.of(state.runs()), state.epochs(), state.givenUp());
    }

    static StoredShareState toWire(long next, PackedRuns runs, List<EpochStart> epochs, long givenUp) {
        StoredShareState.Builder wire = StoredShareState.newBuilder()
                .setNext(next)
                .setRuns(toWire(runs))
                .setGivenUp(givenUp);
        epochs.forEach(start -> wire.addEpochsBuilder().setEpoch(start.epoch()).setOffset(start.offset()));
        return wire.build();
    }

    public static StoredSharePolicy toWire(SharePolicy policy) {
        StoredSharePolicy.Builder wire = StoredSharePolicy.newBuilder()
                .setStart(policy.start())
                .setReadsCommitted(policy.readsCommitted())
                .setDeliveryLimit(policy.deliveryLimit());
        Optional.ofNullable(policy.deadLetters()).ifPresent(target -> wire.setDeadLetters(toWire(target)));
        return wire.build();
    }

    static StoredShareRuns toWire(PackedRuns runs) {
        StoredShareRuns.Builder wire = StoredShareRuns.newBuilder()
                .setPacked(ByteString.copyFrom(runs.packed().toArray()));
        for (Label label : runs.labels()) {
            StoredShareRuns.Label.Builder each = wire.addLabelsBuilder()
                    .setDeliveries(label.deliveries())
                    .setHeld(label.status() == Status.HELD)
                    .setHolder(label.holder());
            Dead dead = label.dead();
            if (dead != null) {
                each.setTarget(toWire(dead.target())).setRejected(dead.cause() == Cause.REJECTED);
            }
        }
        return wire.build();
    }

    private static StoredDeadLetters toWire(DeadLetters target) {
        return StoredDeadLetters.newBuilder()
                .setTopic(target.topic())
                .setPrincipal(target.principal())
                .setHost(target.host())
                .setCopiesRecord(target.copiesRecord())
                .build();
    }

    public static ShareState fromWire(StoredShareState wire) {
        return new ShareState(wire.getNext(), fromWire(wire.getRuns()).unpack(), epochs(wire), wire.getGivenUp());
    }

    public static SharePolicy fromWire(StoredSharePolicy wire) {
        return new SharePolicy(
                wire.getStart(),
                wire.hasDeadLetters() ? fromWire(wire.getDeadLetters()) : null,
                wire.getReadsCommitted(),
                wire.getDeliveryLimit());
    }

    static PackedRuns fromWire(StoredShareRuns wire) {
        return new PackedRuns(
                wire.getLabelsList().stream().map(ShareMapper::label).toList(),
                new Bytes(wire.getPacked().toByteArray()));
    }

    private static DeadLetters fromWire(StoredDeadLetters wire) {
        return new DeadLetters(wire.getTopic(), wire.getPrincipal(), wire.getHost(), wire.getCopiesRecord());
    }

    static List<EpochStart> epochs(StoredShareState wire) {
        return wire.getEpochsList().stream()
                .map(start -> new EpochStart(start.getEpoch(), start.getOffset()))
                .toList();
    }

    private static Label label(StoredShareRuns.Label wire) {
        if (wire.hasTarget()) {
            Dead dead =
                    new Dead(wire.getRejected() ? Cause.REJECTED : Cause.DELIVERY_LIMIT, fromWire(wire.getTarget()));
            return new Label(wire.getDeliveries(), Status.DEAD, wire.getHolder(), dead);
        }
        return new Label(wire.getDeliveries(), wire.getHeld() ? Status.HELD : Status.AVAILABLE, wire.getHolder(), null);
    }
}
