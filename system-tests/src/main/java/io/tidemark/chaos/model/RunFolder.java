package io.tidemark.chaos.model;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The files of one run, as docs/testing/chaos-reference.md describes them. A disk that fails is an {@link UncheckedIOException}, a
 * file that makes no sense an {@link IllegalArgumentException} that names it.
 */
public record RunFolder(Path root) {
    /** Reads and writes the folder's values, each on one line; a host is written as its name. */
    public static final Gson JSON = new GsonBuilder()
            .disableHtmlEscaping()
            .registerTypeAdapter(
                    Host.class, (JsonSerializer<Host>) (host, type, context) -> new JsonPrimitive(host.toString()))
            .registerTypeAdapter(Host.class, (JsonDeserializer<Host>) (json, type, context) -> host(json.getAsString()))
            .create();

    static final String RUN = "run.json";
    static final String FAULTS = "faults.jsonl";
    static final String EXITS = "exits.jsonl";
    static final String SAMPLES = "samples.jsonl";
    static final String TRANSACTIONS = "transactions.jsonl";
    static final String OTHER_CLIENTS = "other-clients.jsonl";
    static final String TIER = "tier.jsonl";
    static final String ATTEMPTS = "attempts.jsonl";
    static final String HEALTH = "health.jsonl";
    private static final String GROUPS = "groups";
    private static final String QUEUE = "queue";

    /** The faults that were planned. */
    public Path schedule() {
        return root.resolve("schedule.json");
    }

    /** The history as JSON lines. */
    public Path history() {
        return root.resolve("history.jsonl");
    }

    /** The history as EDN, which is written when the recording ends. */
    public Path ednHistory() {
        return root.resolve("history.edn");
    }

    /** Counts the events of {@link #ednHistory}. */
    public long ednEvents() {
        try (Stream<String> lines = Files.lines(ednHistory())) {
            return lines.count();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + ednHistory(), e);
        }
    }

    /** The directory of all logs. */
    public Path logs() {
        return root.resolve("logs");
    }

    /** The log of all processes of a host. */
    public Path log(Host host) {
        return logs().resolve(host + ".log");
    }

    /** Standard output and error of all processes of a host. */
    public Path output(Host host) {
        return logs().resolve(host + ".out");
    }

    /** The directory under which a host keeps its data. */
    public Path data(Host host) {
        return root.resolve("data").resolve(host.toString());
    }

    /** The events that one member wrote, or the harness about one group. */
    public Path groupJournal(String writer) {
        return root.resolve(GROUPS).resolve(writer + ".jsonl");
    }

    /** Reads the events of all groups, in the order of time. */
    public List<GroupEvent> groupEvents() {
        return journals(GROUPS, GroupEvent.class, GroupEvent::timeNanos);
    }

    /** What one member of the queue did with its records, or the dead letters that the harness read. */
    public Path queueJournal(String writer) {
        return root.resolve(QUEUE).resolve(writer + ".jsonl");
    }

    /** Reads the events of the queue's records, in the order of time. */
    public List<QueueEvent> queueEvents() {
        return journals(QUEUE, QueueEvent.class, QueueEvent::timeNanos);
    }

    private <T> List<T> journals(String directory, Class<T> type, ToLongFunction<T> time) {
        List<T> events = new ArrayList<>();
        for (File file :
                Objects.requireNonNullElse(root.resolve(directory).toFile().listFiles(), new File[0])) {
            try {
                String text = Files.readString(file.toPath());
                // A kill may have torn the last line; the member did not act on it.
                text.substring(0, text.lastIndexOf('\n') + 1)
                        .lines()
                        .forEach(line -> events.add(parse(line, type, file.toString())));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + file, e);
            }
        }
        events.sort(Comparator.comparingLong(time));
        return events;
    }

    /** Reads the events of the transactional clients, in the order of time. */
    public List<TxnEvent> txnEvents() {
        return Files.exists(root.resolve(TRANSACTIONS))
                ? lines(TRANSACTIONS, TxnEvent.class, TxnEvent::timeNanos)
                : List.of();
    }

    /** Reads the events of the clients of other libraries, in the order of time. */
    public List<ClientEvent> clientEvents() {
        return Files.exists(root.resolve(OTHER_CLIENTS))
                ? lines(OTHER_CLIENTS, ClientEvent.class, ClientEvent::timeNanos)
                : List.of();
    }

    /** Reads the events of tiered storage, in the order of time. */
    public List<TierEvent> tierEvents() {
        return Files.exists(root.resolve(TIER)) ? lines(TIER, TierEvent.class, TierEvent::timeNanos) : List.of();
    }

    /** Reads what {@code cluster health} said, in the order of time. */
    public List<HealthVerdict> healthVerdicts() {
        return Files.exists(root.resolve(HEALTH))
                ? lines(HEALTH, HealthVerdict.class, HealthVerdict::beganNanos)
                : List.of();
    }

    /** The directory whose files are the store's objects. */
    public Path bucket() {
        return data(Host.STORE).resolve(TierPlan.BUCKET);
    }

    /** The folder of the second cluster in a run with a mirror. */
    public RunFolder mirror() {
        return new RunFolder(root.resolve("mirror"));
    }

    /** The {@code mirror.sources.dir} of that cluster's brokers, in its own folder. */
    public Path sources() {
        return root.resolve("sources");
    }

    /** The {@link Throttled} of a run with quotas. */
    public Path throttled() {
        return root.resolve("throttled.json");
    }

    /** The directory of the keys and passwords of a secure run. */
    public Path secrets() {
        return root.resolve("secrets");
    }

    /** The {@link Connections} of a secure run. */
    public Path connections() {
        return root.resolve("connections.json");
    }

    /** Reads the outsiders' calls, in the order of time. */
    public List<Attempt> attempts() {
        return Files.exists(root.resolve(ATTEMPTS)) ? lines(ATTEMPTS, Attempt.class, Attempt::timeNanos) : List.of();
    }

    /** The verdict for programs. */
    public Path verdict() {
        return root.resolve("verdict.json");
    }

    /** The page for people. */
    public Path report() {
        return root.resolve("report.html");
    }

    /** Reads what the run set out to do. */
    public RunInfo run() {
        return read(root.resolve(RUN), RunInfo.class);
    }

    /** Reads the faults, in the order in which they began. */
    public List<FaultSpan> faults() {
        return lines(FAULTS, FaultSpan.class, FaultSpan::beganNanos);
    }

    /** Reads the exits, in the order of time. */
    public List<ProcessExit> exits() {
        return lines(EXITS, ProcessExit.class, ProcessExit::timeNanos);
    }

    /** Reads the samples, in the order of time. */
    public List<Sample> samples() {
        return lines(SAMPLES, Sample.class, Sample::timeNanos);
    }

    /** Reads a file that holds one JSON value. */
    public static <T> T read(Path file, Class<T> type) {
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException(file + " is missing: is this a run directory?");
        }
        try {
            return parse(Files.readString(file), type, file.toString());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** Writes one value as indented JSON, in place of what the file held. */
    public static void write(Path file, Object value) {
        try {
            Files.writeString(
                    file, JSON.newBuilder().setPrettyPrinting().create().toJson(value) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /** Adds one value as a line, without a buffer. */
    static void append(Path file, Object value) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, JSON.toJson(value) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    private <T> List<T> lines(String name, Class<T> type, ToLongFunction<T> time) {
        Path file = root.resolve(name);
        List<T> values = new ArrayList<>();
        try (Stream<String> lines = Files.lines(file)) {
            lines.forEach(line -> values.add(parse(line, type, file + ", line " + (values.size() + 1))));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
        values.sort(Comparator.comparingLong(time));
        return values;
    }

    private static <T> T parse(String text, Class<T> type, String place) {
        try {
            return Objects.requireNonNull(JSON.fromJson(text, type), "it is empty");
        } catch (RuntimeException e) {
            // Gson wraps what a record's constructor throws in a plain RuntimeException.
            Throwable reason = Objects.requireNonNullElse(e.getCause(), e);
            throw new IllegalArgumentException(place + " is not valid: " + reason.getMessage(), e);
        }
    }

    private static Host host(String name) {
        int dash = name.indexOf('-');
        return new Host(
                Host.Role.valueOf(name.substring(0, dash).toUpperCase(Locale.ROOT)),
                Integer.parseInt(name.substring(dash + 1)));
    }
}
