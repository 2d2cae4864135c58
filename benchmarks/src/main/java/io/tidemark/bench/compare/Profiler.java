package io.tidemark.bench.compare;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Profiles all threads of a running JVM with async-profiler.
 *
 * @param library its native library; null turns profiling off
 * @param directory for the collapsed stacks, whose first frame is the thread
 */
record Profiler(@Nullable Path library, Path directory) {
    /** Without these the JVM attributes samples in inlined code to the wrong methods. */
    static final String JVM_FLAGS = "-XX:+UnlockDiagnosticVMOptions -XX:+DebugNonSafepoints";

    void start(long pid) throws IOException {
        if (library != null) {
            send(pid, "start,event=cpu,interval=2ms,threads");
        }
    }

    void stop(long pid, String name) throws IOException {
        if (library != null) {
            send(
                    pid,
                    "stop,collapsed,threads,file="
                            + Files.createDirectories(directory).resolve(name + ".collapsed"));
        }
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
