package io.tidemark.server.txn;

import io.tidemark.model.Finding;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which transactions are hanging: open on this broker, and unknown to all coordinators, so that no timeout will end them. Their
 * age does not matter. One that ends between the look at the log and the coordinators' responses is unknown too, so it takes two checks in
 * a row. Confined to one thread.
 *
 * <p>A follower reports only what its leader does not know, as when the leader was copied after the transaction's records were deleted. It
 * compares with the leader's {@link StableEnd} of the check before, which it has had time to reach; a follower that lags reports nothing.
 */
public final class HangingTransactions {
    private Set<Candidate> unclaimed = new HashSet<>();
    private Map<TopicPartition, StableEnd> stableEnds = Map.of();

    /**
     * @param position tells the producer's transactions apart
     * @param finding what is reported if it hangs
     */
    public record Candidate(OpenWrite write, long position, Finding finding) {
        public static Candidate ofRecords(OpenWrite write, long firstOffset) {
            return ofRecords(write, firstOffset, ", and no coordinator knows it; run: ");
        }

        /** Only a leader can abort the transaction, so the follower must lead first. */
        public static Candidate ofFollower(OpenWrite write, long firstOffset, int brokerId) {
            return ofRecords(
                    write,
                    firstOffset,
                    " on broker " + brokerId
                            + ", and neither a coordinator nor the leader knows it; run: tidemark partition transfer-leader "
                            + text(write.partition()) + " " + brokerId + " && ");
        }

        private static Candidate ofRecords(OpenWrite write, long firstOffset, String beforeAbort) {
            String partition = text(write.partition());
            return new Candidate(
                    write,
                    firstOffset,
                    new Finding(
                            Finding.Kind.HANGING_TRANSACTION,
                            partition,
                            "a hanging transaction of producer " + write.producerId() + " holds back readers of "
                                    + partition + " at offset " + firstOffset + beforeAbort
                                    + "tidemark txn abort --partition " + partition + " --first-offset "
                                    + firstOffset));
        }

        /** @param number of the transaction */
        public static Candidate ofOffset(OpenWrite write, long number, String group, TopicPartition consumed) {
            String word = Escapes.shellWord(group);
            return new Candidate(
                    write,
                    number,
                    new Finding(
                            Finding.Kind.HANGING_TRANSACTION,
                            text(consumed),
                            "a hanging transaction of producer " + write.producerId() + " blocks group " + word
                                    + " on " + text(consumed)
                                    + ", and no coordinator knows it; stop the group's consumers and run:"
                                    + " tidemark group seek " + word + " --topic " + text(consumed)
                                    + " --to +0 (--to earliest if it has no committed offset)"));
        }

        private static String text(TopicPartition partition) {
            return partition.topic() + "/" + partition.partition();
        }
    }

    /**
     * Takes one check, and returns the findings.
     *
     * @param followed the partitions that this broker follows, read before their candidates were seen
     * @param responses of the coordinators and of those partitions' leaders, which were asked after the candidates were seen
     * @param partitions of the transaction topic; unless the responses cover exactly these, nothing is known to hang
     */
    public List<Finding> check(
            List<Candidate> candidates,
            Map<TopicPartition, PartitionView> followed,
            List<Claims> responses,
            int partitions) {
        Set<Candidate> before = unclaimed;
        Map<TopicPartition, StableEnd> endsBefore = stableEnds;
        unclaimed = new HashSet<>();
        stableEnds = responses.stream()
                .flatMap(response -> response.stableEnds().stream())
                .collect(Collectors.toMap(StableEnd::partition, end -> end, (first, _) -> first));
        if (responses.stream().mapToInt(Claims::loadedPartitions).sum() != partitions) {
            return List.of();
        }
        Set<OpenWrite> claimed = new HashSet<>();
        responses.forEach(response -> claimed.addAll(response.claimed()));
        List<Finding> findings = new ArrayList<>();
        for (Candidate candidate : candidates) {
            if (!claimed.contains(candidate.write())) {
                unclaimed.add(candidate);
                if (before.contains(candidate) && isToReportHere(candidate, followed, endsBefore)) {
                    findings.add(candidate.finding());
                }
            }
        }
        return List.copyOf(findings);
    }

    private static boolean isToReportHere(
            Candidate candidate, Map<TopicPartition, PartitionView> followed, Map<TopicPartition, StableEnd> leaders) {
        PartitionView follower = followed.get(candidate.write().partition());
        StableEnd leader = leaders.get(candidate.write().partition());
        return follower == null || (leader != null && leader.lacks(candidate.position(), follower.highWatermark()));
    }
}
