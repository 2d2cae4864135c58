package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.Codec;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each batch has a segment of its own. A producer's transaction n is in epoch n, and its marker raises the epoch. */
final class CleanedTransactionsTest {
    private static final Duration DELETE_RETENTION = Duration.ofMinutes(1);

    private final CleanerRig rig = new CleanerRig(new LogRig(config()));
    private final SegmentedLog log = rig.logs.leader();

    private static LogConfig config() {
        LogConfig config = CleanerRig.compacted(70);
        return config.with(config.compaction().withDeleteRetention(DELETE_RETENTION));
    }

    @AfterEach
    void shouldFailNowhere() {
        rig.requireHealthy();
    }

    private void write(long producerId, int number, String entry) {
        ByteBuffer batch = CleanerRig.batch(Codec.NONE, ProducerStamp.NONE, 1_000, entry);
        RecordBatch.at(batch, 0).stampTransactional(new ProducerStamp(producerId, (short) number, 0));
        committed(log.transactions().append(batch, 0, UnknownProducers.NEW_ONLY, number));
    }

    private void end(long producerId, int number, boolean commit) {
        TxnMarker marker = new TxnMarker(new ProducerIdAndEpoch(producerId, (short) (number + 1)), commit, 0, number);
        committed(log.transactions().appendMarker(marker, 1_000, 0));
    }

    private void committed(AppendResult result) {
        assertThat(result).isInstanceOf(AppendResult.Appended.class);
        log.committedBound(log.end().offset());
    }

    /** Seals what was written, and lets the cleaner pass. */
    private void clean() {
        CleanerRig.write(log, "filler=1");
        rig.tick();
    }

    private List<String> content() {
        List<String> content = new ArrayList<>();
        for (RecordBatch batch : CleanerRig.batches(log)) {
            if (batch.isControl()) {
                content.add(batch.baseOffset()
                        + (MarkerBatch.in(batch).orElseThrow().commit() ? ":COMMIT" : ":ABORT"));
            } else {
                batch.records()
                        .forEach(record ->
                                content.add(record.offset() + ":" + StandardCharsets.UTF_8.decode(record.key())));
            }
        }
        content.removeIf(each -> each.endsWith("filler"));
        return content;
    }

    @Test
    void shouldRemoveAnAbortedRecordAndKeepTheOneBeforeIt() {
        CleanerRig.write(log, "k=kept");
        write(7, 1, "k=aborted");
        end(7, 1, false);

        clean();

        assertThat(content()).containsExactly("0:k", "2:ABORT");
    }

    @Test
    void shouldStayBelowAnOpenTransaction() {
        CleanerRig.write(log, "k=old");
        write(7, 1, "k=open");
        CleanerRig.write(log, "k=later");
        clean();
        assertThat(content()).containsExactly("0:k", "1:k", "2:k");

        end(7, 1, true);
        clean();

        assertThat(content()).containsExactly("2:k", "4:COMMIT");
    }

    @Test
    void shouldMakeAMarkerDurableBeforeItsRecordsReplaceOthers() {
        CleanerRig.write(log, "k=old");
        write(7, 1, "k=new");
        end(7, 1, true);

        rig.tick();

        assertThat(content()).containsExactly("1:k", "2:COMMIT");
        assertThat(log.forcedEnd().offset()).isEqualTo(3);
    }

    @Test
    void shouldKeepAMarkerUntilEveryReplicaHasItAndItsTimeIsOver() {
        write(7, 1, "a=aborted");
        end(7, 1, false);
        write(7, 2, "b=committed");
        end(7, 2, true);
        write(7, 3, "c=aborted");
        end(7, 3, false);
        log.transactions().replicatedBound(1);
        clean();
        rig.advance(DELETE_RETENTION.multipliedBy(2));
        clean();
        assertThat(content()).containsExactly("1:ABORT", "2:b", "3:COMMIT", "5:ABORT");

        log.transactions().replicatedBound(log.end().offset());
        clean();
        assertThat(content()).contains("1:ABORT");
        rig.advance(DELETE_RETENTION.multipliedBy(2));

        // The commit still has a record, and the last marker holds the producer's epoch.
        assertThat(content()).containsExactly("2:b", "3:COMMIT", "5:ABORT");
        assertThat(log.transactions().aborted(0, log.end().offset())).containsExactly(new AbortedTxn(7, 4, 5));
    }

    @Test
    void shouldNotPassAgainAndAgainWhileAMarkerWaitsForANewReplica() {
        write(7, 1, "a=aborted");
        end(7, 1, false);
        end(7, 2, false);
        log.transactions().replicatedBound(log.end().offset());
        clean();

        log.transactions().replicatedBound(0);
        rig.advance(DELETE_RETENTION.multipliedBy(10));

        assertThat(content()).containsExactly("1:ABORT", "2:ABORT");
    }
}
