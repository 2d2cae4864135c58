package io.tidemark.tiering.write;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.tiering.format.Trailer;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of a part: its blocks, read from the log and checked against the trailer, and then the trailer. Runs on the store's threads. */
final class PartContent implements Content {
    private final LocalLog log;
    private final Part part;

    PartContent(LocalLog log, Part part) {
        this.log = log;
        this.part = part;
    }

    @Override
    public long sizeBytes() {
        return part.extent().sizeBytes() + part.extent().indexBytes();
    }

    @Override
    public Chunks open() {
        return new Pass();
    }

    private final class Pass implements Chunks {
        private final ReadLease lease = log.buffers().lease();
        private int next;

        @Override
        public @Nullable ByteBuffer next() throws IOException {
            lease.release();
            List<Trailer.Block> blocks = part.trailer().blocks();
            int index = next++;
            if (index >= blocks.size()) {
                return index == blocks.size() ? part.trailer().encode() : null;
            }
            return read(
                    index == 0
                            ? part.extent().baseOffset()
                            : blocks.get(index - 1).endOffset(),
                    blocks.get(index));
        }

        private ByteBuffer read(long offset, Trailer.Block block) throws IOException {
            ByteBuffer batches;
            try {
                batches = log.read(offset, block.sizeBytes(), block.endOffset(), lease)
                        .batches();
            } catch (StoreException e) {
                throw new IOException(e.getMessage(), e);
            }
            if (!block.matches(batches)) {
                throw new IOException("the batches at offset " + offset + " have changed since they were checked");
            }
            return batches;
        }

        @Override
        public void close() {
            lease.release();
        }
    }
}
