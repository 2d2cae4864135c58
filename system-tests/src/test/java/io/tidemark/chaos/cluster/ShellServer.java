package io.tidemark.chaos.cluster;

import io.tidemark.chaos.check.ScriptedRun;
import io.tidemark.chaos.model.ProcessExit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** A server whose process is a shell that does nothing. */
public final class ShellServer implements AutoCloseable {
    public final Server server;
    private final ScriptedRun run;
    private final Testbed testbed;
    private final Path ready;

    /** @param prelude what the shell does first */
    public ShellServer(Path directory, String prelude) throws IOException {
        run = new ScriptedRun(directory, ScriptedRun.SHORT);
        ready = directory.resolve("ready");
        testbed = Testbed.open(
                run.folder,
                new ClusterPlan(
                        3, 1, ClusterPlan.NetworkKind.PROXY, ClusterPlan.DiskKind.INJECTED, Map.of(), List.of()),
                1);
        ProcessBuilder command = new ProcessBuilder("sh", "-c", prelude + "; touch ready; exec tail -f /dev/null");
        server = new Server(ScriptedRun.ONE, () -> command.directory(directory.toFile()), testbed, run.recording);
    }

    /** The exit statuses so far. */
    public List<Integer> statuses() {
        return run.folder.exits().stream().map(ProcessExit::status).toList();
    }

    /** Lets a process start, and answers whether the prelude is over. */
    public Callable<Boolean> start() throws IOException {
        Files.deleteIfExists(ready);
        server.release();
        return () -> Files.exists(ready);
    }

    @Override
    public void close() {
        server.kill().join();
        testbed.close();
        run.recording.close();
    }
}
