package io.tidemark.cli.console.records;

import io.tidemark.cli.console.view.Figures;
import java.util.List;

/**
 * The records that a search has read, but could not decode.
 *
 * @param leftOut those of them that did not match as they are
 * @param firstReason with the record's place
 */
record Undecoded(long records, long leftOut, String firstReason) {
    static final Undecoded NONE = new Undecoded(0, 0, "");

    List<String> notes() {
        return records == 0
                ? List.of()
                : List.of(Figures.count(records, "record") + " could not be decoded"
                        + (leftOut == 0 ? ". " : ", so matches may be missing. ") + firstReason + ".");
    }
}
