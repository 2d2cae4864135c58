package io.tidemark.tiering.write;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.ReadResult;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.runtime.StorageFailureHandler;
import io.tidemark.tiering.store.StoreException;
import java.util.function.Supplier;

/** A leader's log as uploads read it. Thread-safe; its calls may wait for the disk. */
record LocalLog(Log log, ReadBufferPool buffers, StorageFailureHandler storageFailures) {
    /**
     * Whole batches from the offset on, valid until the lease is released; none if only a gap is left below the limit.
     *
     * @throws StoreException CONTENT_GONE if they were deleted or the log is closed or has failed; DAMAGED if they are
     */
    ReadResult.Data read(long offset, int maxBytes, long limitOffset, ReadLease lease) {
        ReadResult result = guarded(
                () -> log.read(new ReadRequest(offset, maxBytes, limitOffset, ReadRequest.Minimum.ONE_BATCH, lease)));
        if (result instanceof ReadResult.Corrupt corrupt) {
            throw new StoreException(
                    StoreException.Kind.DAMAGED,
                    "the local log is " + corrupt.damage().message());
        }
        if (result instanceof ReadResult.Data data) {
            return data;
        }
        throw new StoreException(
                StoreException.Kind.CONTENT_GONE, "offset " + offset + " was deleted before it was uploaded");
    }

    <T> T guarded(Supplier<T> call) {
        try {
            return call.get();
        } catch (KafkaStorageException e) {
            storageFailures.onStorageFailure(e);
            throw new StoreException(StoreException.Kind.CONTENT_GONE, "the local log has failed", e);
        } catch (LogClosedException e) {
            throw new StoreException(StoreException.Kind.CONTENT_GONE, "the local log is closed", e);
        }
    }
}
