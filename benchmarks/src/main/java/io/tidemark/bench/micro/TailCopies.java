package io.tidemark.bench.micro;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * CPU time of one append that two followers read: from the page cache at a known position, or from a ring of recent appends in
 * memory. Both copy into a reused buffer, since a ring may wrap around while a response waits.
 */
public final class TailCopies {
    private static final int RING_BYTES = 32 << 20;
    private static final int FILE_BYTES = 64 << 20;
    private static final int ROUNDS = 7;
    private static final int FOLLOWERS = 2;

    private TailCopies() {}

    /** Prints the best round of each variant, in microseconds for each append. */
    public static void main(String[] args) throws IOException {
        PrintStream out = System.out;
        ByteBuffer ring = ByteBuffer.allocateDirect(RING_BYTES);
        for (int sizeBytes : new int[] {1 << 10, 16 << 10, 256 << 10}) {
            double file = Double.MAX_VALUE;
            double memory = Double.MAX_VALUE;
            for (int round = 0; round < ROUNDS; round++) {
                file = Math.min(file, measure(sizeBytes, ring, false));
                memory = Math.min(memory, measure(sizeBytes, ring, true));
            }
            out.printf("%d KiB: pread %.1f us, ring %.1f us%n", sizeBytes >> 10, file, memory);
        }
    }

    private static double measure(int sizeBytes, ByteBuffer ring, boolean usesRing) throws IOException {
        ByteBuffer batch = ByteBuffer.allocateDirect(sizeBytes);
        ByteBuffer response = ByteBuffer.allocateDirect(sizeBytes);
        try (FileChannel file = FileChannel.open(
                Files.createTempFile("tail", ".log"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            for (int position = 0; position < FILE_BYTES; position += sizeBytes) {
                file.write(batch.clear());
                if (usesRing) {
                    ring.put(position % RING_BYTES, batch, 0, sizeBytes);
                }
                for (int follower = 0; follower < FOLLOWERS; follower++) {
                    if (usesRing) {
                        response.put(0, ring, position % RING_BYTES, sizeBytes);
                    } else {
                        file.read(response.clear(), position);
                    }
                }
            }
            long spentNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs;
            return spentNs / 1e3 * sizeBytes / FILE_BYTES;
        }
    }
}
