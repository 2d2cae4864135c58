package io.tidemark.coordination.cluster;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A recovery election that is under way for one partition: every broker of ISR + eligible, and in a second round the other
 * replicas too, was asked under its current broker epoch how far its log goes.
 *
 * @param round number of the round; answers to another one do not count
 * @param kind RECOVERY_ELECTION; or UNCLEAN_ELECTION, if an operator had the live replicas asked instead
 * @param asked broker epoch by broker id
 * @param answers what came so far, by broker id
 * @param holdNext brokers that have a log of the following partition, which the cluster does not know ({@link RestoreElection})
 */
public record RecoveryRound(
        long round,
        Notice.Kind kind,
        SortedMap<Integer, Long> asked,
        SortedMap<Integer, LogEnd> answers,
        List<Integer> holdNext) {
    public RecoveryRound {
        asked = Collections.unmodifiableSortedMap(new TreeMap<>(asked));
        answers = Collections.unmodifiableSortedMap(new TreeMap<>(answers));
        holdNext = List.copyOf(holdNext);
    }

    /** A round that has found no further partition. */
    public RecoveryRound(
            long round, Notice.Kind kind, SortedMap<Integer, Long> asked, SortedMap<Integer, LogEnd> answers) {
        this(round, kind, asked, answers, List.of());
    }

    RecoveryRound withHolderOfNext(int brokerId) {
        return new RecoveryRound(
                round,
                kind,
                asked,
                answers,
                Stream.concat(holdNext.stream(), Stream.of(brokerId)).toList());
    }

    RecoveryRound withAnswer(int brokerId, LogEnd end) {
        SortedMap<Integer, LogEnd> more = new TreeMap<>(answers);
        more.put(brokerId, end);
        return new RecoveryRound(round, kind, asked, more, holdNext);
    }

    boolean isComplete() {
        return answers.keySet().equals(asked.keySet());
    }
}
