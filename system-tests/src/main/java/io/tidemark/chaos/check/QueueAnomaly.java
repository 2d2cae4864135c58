package io.tidemark.chaos.check;

import java.util.List;
import java.util.Locale;

/** What can go wrong in a queue. */
enum QueueAnomaly {
    SKIPPED("a record finished, although it was neither accepted nor given up"),
    AFTER_CONFIRMATION("a record was delivered after its accept or reject was confirmed"),
    COUNT_REPEATED("two deliveries of a record had the same count"),
    COUNT_FELL("a delivery had a lower count than an earlier one"),
    DEAD_LETTER_MISSING("a record that was given up is not in the dead-letter topic"),
    DEAD_WITHOUT_CAUSE("a dead letter's record was neither rejected nor at the delivery limit"),
    WRONG_VALUE("a delivery or a dead letter differs from the record in the log"),
    MEMBER_ERROR("a call of a queue's member failed, or its process exited"),
    NOTHING_JUDGED("the queue finished without a record or without a confirmation");

    private final String meaning;

    QueueAnomaly(String meaning) {
        this.meaning = meaning;
    }

    Finding finding(List<Finding.Example> examples) {
        return Finding.of("queue-" + name().toLowerCase(Locale.ROOT).replace('_', '-'), meaning, examples);
    }
}
