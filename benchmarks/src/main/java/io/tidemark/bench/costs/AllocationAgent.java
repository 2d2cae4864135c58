package io.tidemark.bench.costs;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs inside a broker, so it may use only the JDK. Unlike JMX it opens no port, and leaves no thread that would be counted. */
public final class AllocationAgent {
    private AllocationAgent() {}

    /** Writes a line for each other thread: its id, and the bytes that it has allocated. */
    public static void agentmain(String file) throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] ids = threads.getAllThreadIds();
        long[] bytes = threads.getThreadAllocatedBytes(ids);
        String own = Thread.currentThread().getName();
        ThreadInfo[] infos = threads.getThreadInfo(ids);
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < ids.length; i++) {
            if (infos[i] != null && !infos[i].getThreadName().equals(own)) {
                lines.append(ids[i]).append(' ').append(bytes[i]).append('\n');
            }
        }
        Files.writeString(Path.of(file), lines);
    }
}
