package io.tidemark.cli.reassign;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.OutputOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that does its work over one {@link Session}. */
abstract class SessionCommand implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    public final Integer call() throws IOException {
        try {
            return cluster.talk(admin -> run(new Session(cluster, admin, output.output())));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Answers the exit code. */
    abstract int run(Session session);
}
