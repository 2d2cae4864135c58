package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import io.tidemark.client.reassign.internal.Steps;
import io.tidemark.model.BrokerReplicas;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/** Moves the excess off one disk, in few moves and with few bytes to spare. */
final class DiskRelief {
    /** How much more than the excess may leave, as a share of it, if that saves moves. */
    private static final double SPARE = 0.1;

    /** Where all disks are full, a reason for each replica would take long and say nothing more. */
    private static final int MOST_LISTED = 20;

    private final Draft draft;
    private final ReplicaChoice choice;
    private final Steps.Excess disk;
    private final List<Entry> refused = new ArrayList<>();
    private long leftBytes;

    DiskRelief(Draft draft, ReplicaChoice choice, Steps.Excess disk) {
        this.draft = draft;
        this.choice = choice;
        this.disk = disk;
        this.leftBytes = disk.bytes();
    }

    void relieve() {
        List<Entry> bySize = draft.load(disk.broker()).replicas.stream()
                .filter(entry -> entry.isMovable && entry.origin.contains(disk.broker()) && sizeOf(entry) > 0)
                .sorted(Comparator.comparingLong(this::sizeOf))
                .toList();
        List<Load> receivers = draft.ready().stream()
                .filter(to -> draft.mayGive(draft.load(disk.broker()), to))
                .toList();
        long smallerBytes = bySize.stream().mapToLong(this::sizeOf).sum();
        Deque<Entry> tooLarge = new ArrayDeque<>();
        for (int i = bySize.size() - 1; i >= 0 && isOpen(); i--) {
            Entry entry = bySize.get(i);
            smallerBytes -= sizeOf(entry);
            if (sizeOf(entry) > leftBytes + SPARE * disk.bytes()) {
                tooLarge.push(entry);
            } else {
                move(entry, receivers);
            }
            // The smaller ones would not do, and need not move if a larger one can.
            while (smallerBytes < leftBytes && isOpen() && !tooLarge.isEmpty()) {
                move(tooLarge.pop(), receivers);
            }
        }
        if (leftBytes <= 0) {
            refused.forEach(draft::excuse);
        }
    }

    private boolean isOpen() {
        return leftBytes > 0 && draft.movesLeft() > 0;
    }

    private void move(Entry entry, List<Load> receivers) {
        Load from = draft.load(disk.broker());
        if (refused.size() >= MOST_LISTED && receivers.stream().noneMatch(to -> draft.mayShift(entry, from, to))) {
            return;
        }
        if (choice.replace(
                entry, disk.broker(), Set.of(disk.broker()), "relieve the disk of broker " + disk.broker())) {
            leftBytes -= sizeOf(entry);
        } else {
            refused.add(entry);
        }
    }

    /** 0 if the replica is on another of the broker's disks. */
    private long sizeOf(Entry entry) {
        BrokerReplicas.Replica copy = entry.partition.copies().get(disk.broker());
        return copy != null && disk.directories().contains(copy.directory()) ? copy.sizeBytes() : 0;
    }
}
