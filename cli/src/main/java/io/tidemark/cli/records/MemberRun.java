package io.tidemark.cli.records;

import io.tidemark.cli.support.Progress;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A run of {@code consume} as a member of a group or a queue. */
interface MemberRun {
    /** On any thread. */
    Progress.Sample sample();

    /** Prints records until it is done or stopped, and stores in the cluster how far it has come. */
    void run(OutputStream out, BooleanSupplier stopping, Consumer<String> warn) throws IOException;
}
