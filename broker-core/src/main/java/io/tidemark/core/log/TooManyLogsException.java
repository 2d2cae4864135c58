package io.tidemark.core.log;

import io.tidemark.model.TopicPartition;

/** A log was not created because the heap would not hold it. Nothing is wrong with the disk or with any other log. */
public final class TooManyLogsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Without a stack trace, since one topic may cause a thousand. */
    TooManyLogsException(TopicPartition partition, int maxLogs) {
        super(
                "cannot create the log of " + partition + ": this broker has reached its limit of " + maxLogs
                        + " logs; delete or move partitions, or give it more heap",
                null,
                false,
                false);
    }
}
