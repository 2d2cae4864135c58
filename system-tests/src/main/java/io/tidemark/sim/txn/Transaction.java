package io.tidemark.sim.txn;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One transaction of an application: what it asked for, and what is known of the outcome. */
final class Transaction {
    /** Unique in a run. It is the metadata of its offset, and the values of its records begin with it. */
    final String name;

    final Session session;
    final long beganNs;
    final List<Write> writes = new ArrayList<>();

    /** The range of the input that it has processed; empty unless it commits an offset. */
    long inputFrom;

    long inputTo;

    boolean isEndRequested;
    boolean isCommitRequested;

    /** Whether a successor had fenced its producer before the commit was requested. */
    boolean isTooLate;

    /** Whether the producer reported that the commit certainly failed. */
    boolean isRefused;

    /** Whether the network repeated one of its requests, so that the producer does not know all attempts. */
    boolean isRepeated;

    /** Whether the offsets topic has lost records of its group since it began. */
    boolean lostOffsets;

    @Nullable
    Evidence evidence;

    /** One record. */
    record Write(TxnTopic topic, String key, String value) {
        ByteBuffer keyBytes() {
            return ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
        }

        ByteBuffer valueBytes() {
            return ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The first observation of the outcome. */
    record Evidence(boolean isCommit, TxnRule rule, String text) {}

    Transaction(String name, Session session, long beganNs) {
        this.name = name;
        this.session = session;
        this.beganNs = beganNs;
    }

    Write write(TxnTopic topic, String key) {
        Write write = new Write(topic, key, name + "/" + writes.size());
        writes.add(write);
        return write;
    }

    /** The name of the transaction that wrote the value. */
    static String nameOf(String value) {
        return value.substring(0, value.indexOf('/'));
    }

    /** Whether no loss can have changed what became of its offset. */
    boolean isOffsetJudged() {
        return !lostOffsets && !session.lostState;
    }

    boolean isCommitted() {
        return evidence != null && evidence.isCommit();
    }

    @Override
    public String toString() {
        return "transaction " + name;
    }
}
