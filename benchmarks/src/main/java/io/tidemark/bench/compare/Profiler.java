package io.tidemark.bench.compare;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Profiles all threads of a running JVM with async-profiler.
 *
 * @param library its native library; needed if {@code cpu} or {@code locks} is set
 * @param directory for the collapsed stacks; the first frame of a CPU profile is the thread
 * @param cpu whether {@link #start} and {@link #stop} do anything
 * @param locks whether lock profiles are wanted
 */
record Profiler(@Nullable Path library, Path directory, boolean cpu, boolean locks) {
    /** Without these the JVM attributes samples in inlined code to the wrong methods. */
    static final List<String> JVM_FLAGS = List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:+DebugNonSafepoints");

    private static final String START = "start,event=cpu,interval=2ms,threads";

    /** JVM flags that take the place of {@link #start}, for a process whose startup is profiled. */
    List<String> startFlags() {
        return cpu ? List.of("-agentpath:" + library + "=" + START) : List.of();
    }

    void start(long pid) throws IOException {
        if (cpu) {
            send(pid, START);
        }
    }

    void stop(long pid, String name) throws IOException {
        if (cpu) {
            send(pid, "stop,collapsed,threads,file=" + file(name));
        }
    }

    void startLocks(long pid) throws IOException {
        send(pid, "start,lock=0");
    }

    /** Returns the lines of the profile, for {@link LockProfile}. */
    List<String> stopLocks(long pid, String name) throws IOException {
        Path file = file(name + "-locks");
        send(pid, "stop,collapsed,total,file=" + file);
        return Files.readAllLines(file);
    }

    private Path file(String name) throws IOException {
        return Files.createDirectories(directory).resolve(name + ".collapsed");
    }

    private void send(long pid, String command) throws IOException {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
            try {
                machine.loadAgentPath(String.valueOf(library), command);
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
            throw new IOException("async-profiler could not run \"" + command + "\" in process " + pid, e);
        }
    }
}
