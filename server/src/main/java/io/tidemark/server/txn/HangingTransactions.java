package io.tidemark.server.txn;

import io.tidemark.model.Finding;
import io.tidemark.model.TopicPartition;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which transactions are hanging: open on this broker, and unknown to all coordinators, so that no timeout will end them. Their
 * age does not matter. One that ends between the look at the log and the coordinators' responses is unknown too, so it takes two checks in
 * a row. Confined to one thread.
 */
public final class HangingTransactions {
    private Set<Candidate> unclaimed = new HashSet<>();

    /**
     * @param position tells the producer's transactions apart
     * @param finding what is reported if it hangs
     */
    public record Candidate(OpenWrite write, long position, Finding finding) {
        public static Candidate ofRecords(OpenWrite write, long firstOffset) {
            String partition = text(write.partition());
            return new Candidate(
                    write,
                    firstOffset,
                    new Finding(
                            Finding.Kind.HANGING_TRANSACTION,
                            partition,
                            "a hanging transaction of producer " + write.producerId() + " holds back readers of "
                                    + partition + " at offset " + firstOffset
                                    + ", and no coordinator knows it; run: tidemark txn abort --partition "
                                    + partition + " --first-offset " + firstOffset));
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
     * @param responses of the coordinators, which were asked after the candidates were seen
     * @param partitions of the transaction topic; unless the responses cover exactly these, nothing is known to hang
     */
    public List<Finding> check(List<Candidate> candidates, List<Claims> responses, int partitions) {
        Set<Candidate> before = unclaimed;
        unclaimed = new HashSet<>();
        if (responses.stream().mapToInt(Claims::loadedPartitions).sum() != partitions) {
            return List.of();
        }
        Set<OpenWrite> claimed = new HashSet<>();
        responses.forEach(response -> claimed.addAll(response.claimed()));
        List<Finding> findings = new ArrayList<>();
        for (Candidate candidate : candidates) {
            if (!claimed.contains(candidate.write())) {
                unclaimed.add(candidate);
                if (before.contains(candidate)) {
                    findings.add(candidate.finding());
                }
            }
        }
        return List.copyOf(findings);
    }
}
