package io.tidemark.bench.probe;

/** A consumer under measurement, which starts at offset 0 of each partition. */
interface RecordSource extends AutoCloseable {
    /** Passes the next records to {@code handler}; waits briefly if there are none. */
    void poll(Handler handler);

    /** Goes back to offset 0. */
    void rewind(int partition);

    @Override
    void close();

    /** Receives one record. */
    @FunctionalInterface
    interface Handler {
        void accept(int partition, long offset, int valueBytes);
    }
}
