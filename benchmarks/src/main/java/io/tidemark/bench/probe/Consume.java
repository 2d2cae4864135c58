package io.tidemark.bench.probe;

/**
 * A consuming load, which reads the same records again and again.
 *
 * @param rewindAt the offset at which a partition is rewound; well before its end, where a fetch would wait for new records
 */
public record Consume(String topic, int partitions, int recordBytes, long rewindAt) {
    /** Reads until the window is over. A record that is missing, repeated or of another size fails the load. */
    void run(RecordSource source, Window window) {
        long[] next = new long[partitions];
        int[] polled = new int[1];
        RecordSource.Handler handler = (partition, offset, valueBytes) -> {
            if (offset != next[partition] || valueBytes != recordBytes) {
                throw new IllegalStateException("partition " + partition + " returned " + valueBytes
                        + " bytes at offset " + offset + ", not " + recordBytes + " at " + next[partition]);
            }
            next[partition]++;
            polled[0]++;
        };
        while (!window.isOver()) {
            polled[0] = 0;
            source.poll(handler);
            window.received(polled[0]);
            for (int partition = 0; partition < partitions; partition++) {
                if (next[partition] >= rewindAt) {
                    source.rewind(partition);
                    next[partition] = 0;
                }
            }
        }
    }
}
