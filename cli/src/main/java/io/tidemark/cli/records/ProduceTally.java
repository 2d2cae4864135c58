package io.tidemark.cli.records;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Explanation;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Progress;
import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/** What became of the input lines of {@code produce}. Thread-safe. */
final class ProduceTally {
    private static final String PREFIX = "tidemark produce: ";

    private long sent;
    private long acknowledged;
    private long acknowledgedBytes;
    private long inDoubt;
    private long rejected;
    private long refusedByProducer;
    private long handledLines;
    private @Nullable Long firstFailedLine;
    private @Nullable TidemarkException lastFailure;
    private @Nullable String stopReason;
    private @Nullable StoredRecord only;

    /** The producer took the next line's record. */
    synchronized void sent() {
        sent++;
        handledLines++;
    }

    /** The next line has no record. */
    synchronized void skipped() {
        handledLines++;
    }

    synchronized void completed(long line, int sizeBytes, @Nullable TidemarkException failure) {
        if (failure == null) {
            acknowledged++;
            acknowledgedBytes += sizeBytes;
            return;
        }
        if (failure.outcome() == ErrorCode.Outcome.UNKNOWN) {
            inDoubt++;
        } else {
            rejected++;
        }
        firstFailedLine = firstFailedLine == null ? line : Math.min(firstFailedLine, line);
        lastFailure = failure;
    }

    /** For a single record, whose place the report then names. With acks=0 it has no offset. */
    synchronized void completedOnly(TopicPartition partition, long offset, @Nullable TidemarkException failure) {
        completed(1, 0, failure);
        only = failure == null && offset >= 0 ? new StoredRecord(partition, offset) : null;
    }

    /** The next line and those after it are not sent. The first reason counts. */
    synchronized void stop(String reason) {
        stopReason = stopReason == null ? reason : stopReason;
    }

    /** The producer did not take the next line's record. */
    synchronized void stop(TidemarkException refusal) {
        if (stopReason == null) {
            stopReason = String.valueOf(refusal.getMessage());
            refusedByProducer++;
            lastFailure = refusal;
        }
    }

    synchronized boolean isStopped() {
        return stopReason != null;
    }

    synchronized boolean isSuccess() {
        return stopReason == null && acknowledged == sent;
    }

    synchronized Progress.Sample sample(long totalBytes) {
        return new Progress.Sample(acknowledged, acknowledgedBytes, totalBytes);
    }

    /** @param counted whether {@code lines} is that of the whole input, and not just a lower bound */
    synchronized void report(Output out, String topic, long lines, boolean counted) {
        long failed = inDoubt + rejected + refusedByProducer;
        long neverSent = lines - handledLines;
        JsonObject json = new JsonObject();
        json.addProperty("sent", sent);
        json.addProperty("acknowledged", acknowledged);
        json.addProperty("failed", failed);
        json.addProperty("lastFailure", lastFailure == null ? null : lastFailure.getMessage());
        json.addProperty("rejected", rejected);
        json.addProperty("inDoubt", inDoubt);
        json.addProperty("firstFailedLine", firstFailedLine);
        json.addProperty("neverSent", neverSent);
        json.addProperty("neverSentIsExact", counted);
        json.addProperty("stoppedAtLine", stopReason == null ? null : handledLines + 1);
        json.addProperty("stopReason", stopReason);
        String sentence = "sent " + sent + ", acknowledged " + acknowledged;
        if (!isSuccess()) {
            sentence += ", rejected " + rejected + ", in doubt " + inDoubt + ", never sent "
                    + (counted ? "" : "at least ") + neverSent;
        }
        if (only != null) {
            json.addProperty("partition", only.partition().partition());
            json.addProperty("offset", only.offset());
            sentence += ": partition " + only.partition().partition() + ", offset " + only.offset();
        }
        out.sentence(json, topic, sentence);
        if (stopReason != null) {
            out.note(PREFIX + "stopped at line " + (handledLines + 1) + ": " + stopReason);
        }
        if (lastFailure != null) {
            if (firstFailedLine != null) {
                out.note(PREFIX + failed + " records failed, the first in line " + firstFailedLine + ", the last with "
                        + lastFailure.getMessage());
            }
            out.note("  next: " + Explanation.next(lastFailure.error()));
            if (lastFailure.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                out.note("  if the input names partitions that this topic lacks, use --ignore partition");
            }
        }
    }
}
