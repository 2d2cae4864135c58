package io.tidemark.kafkatests.apps;

import io.tidemark.kafkatests.Clients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Processes that share the work of carrying numbers from an input to an output. */
public abstract class Application implements AutoCloseable {
    /** Names the jars that include Streams. */
    static final String VERSION = "apps-" + Clients.NEWEST;

    final Path directory;
    final Admin admin;
    /** The running instances, by their number. */
    final SortedMap<Integer, Process> instances = new TreeMap<>();

    private int started;

    Application(Path directory, Admin admin) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.admin = admin;
    }

    /** The command of a new instance, whose own files go into the empty directory {@code home}. */
    abstract List<String> command(int instance, Path home) throws IOException;

    /** Whether the running instances have all the work, and each has some. */
    abstract boolean balanced() throws Exception;

    /** The group whose coordinator is killed in that round. */
    abstract String group(int round);

    /** The instance that is killed in that round. */
    abstract int victim(int round) throws Exception;

    abstract void send(int number) throws IOException;

    /** Whether everything that was sent has been processed, and its offsets are committed. */
    abstract boolean committed() throws Exception;

    /** The numbers in the output, with their duplicates. */
    abstract List<Integer> output() throws IOException;

    public final void startInstance() throws IOException {
        Path home = Files.createDirectory(directory.resolve("instance-" + ++started));
        List<String> command = command(started, home);
        // RocksDB unpacks its library into the temporary directory, and a killed process leaves it there.
        command.addAll(1, List.of("-Djava.io.tmpdir=" + home, "-Dorg.slf4j.simpleLogger.showDateTime=true"));
        instances.put(
                started,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("out.log").toFile())
                        .start());
    }

    final void kill(int instance) {
        instances.remove(instance).destroyForcibly().onExit().join();
    }

    /** Whether the group has committed the end of each partition of the topic. */
    final boolean consumed(String group, String topic) throws Exception {
        var commits = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
        return offsets(topic, OffsetSpec.latest()).entrySet().stream()
                .allMatch(end -> end.getValue()
                        == (commits.containsKey(end.getKey())
                                ? commits.get(end.getKey()).offset()
                                : 0));
    }

    final Map<TopicPartition, Long> offsets(String topic, OffsetSpec which) throws Exception {
        var request = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream()
                .collect(Collectors.toMap(info -> new TopicPartition(topic, info.partition()), info -> which));
        return admin.listOffsets(request).all().get().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().offset()));
    }

    @Override
    public void close() {
        List.copyOf(instances.keySet()).forEach(this::kill);
    }
}
