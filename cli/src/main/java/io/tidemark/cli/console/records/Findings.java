package io.tidemark.cli.console.records;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a search has found so far.
 *
 * @param topicId empty until the topic has been found
 * @param bytes of keys, values and headers, without compression
 * @param share of the offsets that has been read, from 0 to 1
 * @param notes sentences about what may be missing
 * @param nextPage null unless it is done and has left something unread
 */
record Findings(
        String topicId,
        List<Match> matches,
        long records,
        long bytes,
        double share,
        List<String> notes,
        Undecoded undecoded,
        boolean isDone,
        @Nullable Plan nextPage) {
    static final Findings NONE = new Findings("", List.of(), 0, 0, 0, List.of(), Undecoded.NONE, false, null);
}
