package io.tidemark.chaos.cluster;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.Recording;
import io.tidemark.cli.support.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The successive processes of one host. Faults overlap, so each {@link #kill} or {@link #stop} holds the server down until its
 * own {@link #release}; a new server is held once. Thread-safe.
 */
public final class Server {
    private static final Duration RESTART_DELAY = Duration.ofSeconds(5);
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(60);

    private final Host host;
    private final Supplier<ProcessBuilder> commands;
    private final Map<String, String> environment = new HashMap<>();
    private final Testbed testbed;
    private final Recording recording;

    /** Null once its end is recorded. Written under the lock. */
    private volatile @Nullable Process process;

    private volatile boolean paused;
    private int holds = 1;
    private long endedNanos;

    /** @param commands asked once for each process */
    Server(Host host, Supplier<ProcessBuilder> commands, Testbed testbed, Recording recording) {
        this.host = host;
        this.commands = commands;
        this.testbed = testbed;
        this.recording = recording;
    }

    /** The process id; empty while the server is down. */
    public Optional<Long> pid() {
        return Optional.ofNullable(process).filter(Process::isAlive).map(Process::pid);
    }

    /** SIGKILL; the future completes when the process is gone. */
    public CompletableFuture<?> kill() {
        return hold(Process::destroyForcibly);
    }

    /** SIGTERM; returns when the process is gone. One that does not end is killed, and that fails the run. */
    public void stop() {
        resume();
        CompletableFuture<?> gone = hold(Process::destroy);
        if (!Pause.until(gone::isDone, STOP_PATIENCE)) {
            recording.expectationFailed(host + " did not stop within " + STOP_PATIENCE.toSeconds() + " s of SIGTERM");
            signal("KILL");
        }
        gone.join();
    }

    /**
     * As {@link #stop}, but a process that is paused, or does not end in time, is killed, and that is no failure.
     *
     * @return whether there was a process and it ended without the kill
     */
    public boolean stopOrKill(Duration patience) {
        if (paused || pid().isEmpty()) {
            kill().join();
            return false;
        }
        CompletableFuture<?> gone = hold(Process::destroy);
        boolean stopped = Pause.until(gone::isDone, patience);
        if (!stopped) {
            signal("KILL");
        }
        gone.join();
        return stopped;
    }

    /** Ends one hold; after the last a process is started, and not waited for. */
    public synchronized void release() {
        reap();
        if (--holds == 0) {
            launch();
        }
    }

    /** SIGSTOP, if a process runs. */
    public void pause() {
        paused = true;
        signal("STOP");
    }

    /** SIGCONT, if a process runs. */
    public void resume() {
        paused = false;
        signal("CONT");
    }

    /** For the processes that start from now on. */
    synchronized void addEnvironment(Map<String, String> variables) {
        environment.putAll(variables);
    }

    /** The watchdog's look: records an exit, and restarts a process that ended by itself, as a service manager would. */
    synchronized void watch() {
        reap();
        if (process == null && holds == 0 && recording.nowNanos() - endedNanos >= RESTART_DELAY.toNanos()) {
            launch();
        }
    }

    private synchronized CompletableFuture<?> hold(Consumer<Process> end) {
        reap();
        holds++;
        Process running = process;
        if (running == null) {
            return CompletableFuture.completedFuture(null);
        }
        end.accept(running);
        return running.onExit().thenRun(this::reap);
    }

    private synchronized void reap() {
        Process last = process;
        if (last != null && !last.isAlive()) {
            process = null;
            FakeTime.cleanUp(environment, last.pid());
            endedNanos = recording.nowNanos();
            testbed.network().running(host, false);
            recording.exited(new ProcessExit(host, endedNanos, last.exitValue(), holds > 0));
        }
    }

    private void launch() {
        try {
            recording.starting(host);
            ProcessBuilder command = commands.get();
            command.environment().putAll(environment);
            Process started = command.start();
            process = started;
            testbed.journal().adopt(started);
            testbed.network().running(host, true);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + host, e);
        }
    }

    private void signal(String name) {
        // The process may end by itself at any moment.
        pid().ifPresent(pid -> Shell.run("kill -s " + name + " " + pid + " || true"));
    }
}
