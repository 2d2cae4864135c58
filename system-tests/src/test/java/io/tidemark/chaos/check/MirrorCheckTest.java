package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.MirrorEvidence.Entry;
import io.tidemark.chaos.model.WorkloadPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MirrorCheckTest {
    private static final int COMPACTED = 3;
    private static final Entry FIRST = new Entry(0, 0, 1);
    private static final Entry SECOND = new Entry(0, 1, 2);

    /** A producer without idempotence has stored its record twice. */
    private static final Entry RETRIED = new Entry(0, 2, 2);

    private static final Entry SUPERSEDED = new Entry(COMPACTED, 0, 3);
    private static final Entry LATEST = new Entry(COMPACTED, 2, 5);

    /** Its send timed out, and the source compacted it before anybody read it there. */
    private static final Entry UNPLACED = new Entry(COMPACTED, 1, 4);

    private static final Entry OWN = new Entry(0, 3, 100);
    private static final List<Entry> ALL = List.of(FIRST, SECOND, RETRIED, SUPERSEDED, UNPLACED, LATEST, OWN);

    private final List<Entry> followed = new ArrayList<>(ALL);
    private final List<Entry> finalRead = new ArrayList<>(ALL);
    private Set<Entry> written = Set.of(OWN);
    private long readUnderFaults = 2;
    private List<String> sourceFaults = List.of("kill", "mirror-slow");
    private List<String> mirrorFaults = List.of("pause", "mirror-pause");
    private boolean isPromoted = true;

    @Test
    void shouldPassAFaithfulCopyWhetherOrNotItIsCompacted() {
        finalRead.removeAll(List.of(SUPERSEDED, UNPLACED));
        followed.remove(OWN);

        assertThat(illegal()).isEmpty();
        assertThat(check().shortfalls()).isEmpty();
        assertThat(check().counts()).containsEntry("records copied", 5L).containsEntry("faults of the link", 2L);
    }

    @Test
    void shouldFindARecordThatEitherReaderLacks() {
        followed.remove(RETRIED);
        finalRead.removeAll(List.of(LATEST, OWN));

        assertThat(illegal()).containsExactly("lost 3");
        assertThat(check().findings().get(0).examples().get(0).text())
                .isEqualTo("the following reader lacks value 2 in chaos-events-0 at offset 2");
    }

    @Test
    void shouldFindARecordAtAnotherOffsetOrInAnotherPartition() {
        followed.set(0, new Entry(0, 9, FIRST.value()));
        finalRead.set(0, new Entry(1, 0, FIRST.value()));

        assertThat(illegal()).containsExactly("lost 2", "moved 2");
    }

    @Test
    void shouldFindARecordThatIsDeliveredOrStoredTwice() {
        followed.add(FIRST);
        finalRead.add(new Entry(0, 9, FIRST.value()));
        finalRead.add(new Entry(COMPACTED, 9, UNPLACED.value()));

        assertThat(illegal()).containsExactly("duplicated 3");
    }

    @Test
    void shouldFindARecordThatTheSourceLacks() {
        followed.add(new Entry(0, 9, 77));
        finalRead.removeAll(List.of(SUPERSEDED, UNPLACED));
        finalRead.add(new Entry(COMPACTED, SUPERSEDED.offset(), UNPLACED.value()));

        assertThat(illegal()).containsExactly("foreign 2");
    }

    @Test
    void shouldFindAWriteThatTookTheOffsetOfACopiedRecord() {
        Entry early = new Entry(0, RETRIED.offset(), OWN.value());
        written = Set.of(early);
        for (List<Entry> reads : List.of(followed, finalRead)) {
            reads.removeAll(List.of(RETRIED, OWN));
            reads.add(early);
        }

        assertThat(illegal()).containsExactly("lost 2");
    }

    @Test
    void shouldNotTakeFaultsOfTheLinkForFaultsOfAClusterOrTheReverse() {
        sourceFaults = List.of("mirror-partition");
        mirrorFaults = List.of("mirror-pause");
        assertThat(check().shortfalls())
                .containsExactly("faults of the source: 0, needed: 1", "faults of the mirror: 0, needed: 1");

        sourceFaults = List.of("kill");
        mirrorFaults = List.of("kill");
        assertThat(check().shortfalls()).containsExactly("faults of the link: 0, needed: 1");
    }

    @Test
    void shouldNotPassWithoutACopyAPromotionOrAWrite() {
        followed.clear();
        readUnderFaults = 0;
        written = Set.of();
        isPromoted = false;

        assertThat(check().shortfalls())
                .containsExactly(
                        "records copied: 0, needed: 1",
                        "read before the final heal: 0, needed: 1",
                        "written after the promotion: 0, needed: 1",
                        "the link was not verified and promoted");
    }

    private MirrorCheck.Result check() {
        MirrorEvidence evidence = new MirrorEvidence(
                Set.of(FIRST, SECOND, RETRIED, SUPERSEDED, LATEST),
                written,
                Map.of(SUPERSEDED.value(), 7L, UNPLACED.value(), 7L, LATEST.value(), 7L),
                Set.of(UNPLACED.value()),
                followed,
                finalRead,
                readUnderFaults,
                sourceFaults,
                mirrorFaults,
                isPromoted);
        return MirrorCheck.check(evidence, WorkloadPlan.of(3).partitions());
    }

    private List<String> illegal() {
        return check().findings().stream()
                .filter(finding -> finding.illegal() > 0)
                .map(finding -> finding.kind() + " " + finding.illegal())
                .toList();
    }
}
