package io.tidemark.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The whole names of a JVM's threads. Linux keeps 15 characters, in which Kafka's network and request threads are alike. */
final class ThreadDump {
    private static final Pattern THREAD = Pattern.compile("\"(.*)\" .* nid=(0x\\p{XDigit}+|[0-9]+) .*");

    private ThreadDump() {}

    /** By thread id. */
    static Map<Long, String> names(long pid, Tool tool) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        tool.run("thread-dump", List.of(jcmd, Long.toString(pid), "Thread.print"), Duration.ofMinutes(1));
        return names(Files.readAllLines(tool.output("thread-dump")));
    }

    static Map<Long, String> names(List<String> dump) {
        Map<Long, String> names = new HashMap<>();
        for (String line : dump) {
            Matcher thread = THREAD.matcher(line);
            if (thread.matches()) {
                names.put(Long.decode(thread.group(2)), thread.group(1));
            }
        }
        return names;
    }
}
