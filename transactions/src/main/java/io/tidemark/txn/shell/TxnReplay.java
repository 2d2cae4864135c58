package io.tidemark.txn.shell;

import io.tidemark.groups.Now;
import io.tidemark.groups.shell.Replay;
import io.tidemark.txn.StoredTxn;
import io.tidemark.txn.TxnDecision.TxnRecord;
import io.tidemark.txn.store.TxnCodec;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the last value of each transactional id. */
final class TxnReplay implements Replay<TxnDecider> {
    private final BiFunction<SortedMap<String, StoredTxn>, Now, TxnDecider> load;
    private final SortedMap<String, StoredTxn> values = new TreeMap<>();
    private long heapBytes;

    TxnReplay(BiFunction<SortedMap<String, StoredTxn>, Now, TxnDecider> load) {
        this.load = load;
    }

    @Override
    public boolean apply(ByteBuffer keyBytes, @Nullable ByteBuffer valueBytes) {
        TxnRecord record = TxnCodec.decode(keyBytes, valueBytes);
        if (record == null) {
            return false;
        }
        String id = record.transactionalId();
        StoredTxn value = record.value();
        StoredTxn old = value == null ? values.remove(id) : values.put(id, value);
        heapBytes += (value == null ? 0 : value.heapBytes(id)) - (old == null ? 0 : old.heapBytes(id));
        return true;
    }

    @Override
    public SortedMap<String, StoredTxn> values() {
        return values;
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public TxnDecider finish(Now now) {
        return load.apply(values, now);
    }
}
