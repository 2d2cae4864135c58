package io.tidemark.sim.check;

import io.tidemark.model.AbortedTxn;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** How Kafka's consumer applies the aborted list of a fetch. Pure. */
public final class AbortedList {
    private AbortedList() {}

    /** The records that the application gets. Kafka's protocol has no marker offsets, so only an abort marker ends an aborted transaction. */
    public static List<RecordMark> visible(List<BatchMark> batches, List<AbortedTxn> aborted, long from) {
        List<AbortedTxn> ahead = new ArrayList<>(aborted);
        Set<Long> aborting = new HashSet<>();
        List<RecordMark> records = new ArrayList<>();
        for (BatchMark batch : batches) {
            ahead.stream()
                    .filter(each -> each.firstOffset() <= batch.lastOffset())
                    .forEach(each -> aborting.add(each.producerId()));
            ahead.removeIf(each -> each.firstOffset() <= batch.lastOffset());
            TxnMark mark = batch.transaction();
            if (mark == null
                    || (!mark.isControl() && !aborting.contains(mark.producer().id()))) {
                batch.records().stream()
                        .filter(record -> record.offset() >= from)
                        .forEach(records::add);
            } else if (mark.marker() != null && !mark.marker().commit()) {
                aborting.remove(mark.producer().id());
            }
        }
        return records;
    }
}
