package io.tidemark.bench.costs;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Reads what the threads of other JVMs have allocated, through {@link AllocationAgent}. */
final class Allocations {
    private final Path jar;
    private final Path output;

    /** @param directory for the agent and its output */
    Allocations(Path directory) throws IOException {
        jar = directory.resolve("agent.jar");
        output = directory.resolve("allocated.txt");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Agent-Class", AllocationAgent.class.getName());
        String entry = AllocationAgent.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code = Objects.requireNonNull(AllocationAgent.class.getResourceAsStream("/" + entry))) {
            out.putNextEntry(new JarEntry(entry));
            code.transferTo(out);
        }
    }

    /** Bytes by process and thread. */
    Map<String, Long> read(List<Long> pids) throws IOException {
        Map<String, Long> bytes = new HashMap<>();
        for (long pid : pids) {
            Files.deleteIfExists(output);
            runAgent(pid);
            bytes.putAll(parse(pid, Files.readAllLines(output)));
        }
        return bytes;
    }

    static Map<String, Long> parse(long pid, List<String> lines) {
        Map<String, Long> bytes = new HashMap<>();
        for (String line : lines) {
            String[] fields = line.split(" ", -1);
            bytes.put(pid + "/" + fields[0], Long.valueOf(fields[1]));
        }
        return bytes;
    }

    /** Thread by thread, since one that has ended would take its whole past out of a sum. */
    static long between(Map<String, Long> before, Map<String, Long> after) {
        return after.entrySet().stream()
                .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                .sum();
    }

    private void runAgent(long pid) throws IOException {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
            try {
                machine.loadAgent(jar.toString(), output.toString());
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
            throw new IOException("could not read what process " + pid + " has allocated", e);
        }
    }
}
