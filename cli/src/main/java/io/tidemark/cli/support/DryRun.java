package io.tidemark.cli.support;

import io.tidemark.client.net.Wire;
import picocli.CommandLine.Option;

/** {@code --dry-run} of commands that change the cluster. */
public final class DryRun {
    @Option(names = "--dry-run", description = "validate and show what would change, without changing it; default: off")
    private boolean asked;

    /** Whether nothing is to change. */
    public boolean isAsked() {
        return asked;
    }

    /** What the controller is to make of the call. */
    public Wire.Effect effect() {
        return asked ? Wire.Effect.SAID : Wire.Effect.APPLIED;
    }
}
