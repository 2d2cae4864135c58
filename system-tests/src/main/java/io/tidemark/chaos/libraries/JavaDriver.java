package io.tidemark.chaos.libraries;

import io.tidemark.chaos.libraries.Reply.Status;
import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.Racks;
import io.tidemark.cli.support.Pause;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of {@link Driver} with the Kafka client that is first on the class path, so it calls only what 2.8 has.
 * An instance serves one role.
 */
public final class JavaDriver {
    private static final Duration POLL = Duration.ofMillis(300);
    /** Longer than linger.ms, so that several batches are in flight while a broker is slow. */
    private static final Duration BETWEEN_RECORDS = Duration.ofMillis(50);

    private final String bootstrap;
    private final String topic;
    private final String role;
    private final Executor thread = Executors.newSingleThreadExecutor();
    private @Nullable Producer<String, String> producer;
    private @Nullable Consumer<String, String> consumer;
    private boolean transactional;

    private JavaDriver(String bootstrap, String topic, String role) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.role = role;
    }

    /** Takes the bootstrap servers and the topic, and exits at the end of its input. */
    public static void main(String[] arguments) throws IOException {
        Login.avoidDns();
        Map<String, JavaDriver> roles = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = List.of(line.split(" "));
            JavaDriver driver =
                    roles.computeIfAbsent(words.get(0), role -> new JavaDriver(arguments[0], arguments[1], role));
            driver.thread.execute(() -> System.out.println(
                    driver.reply(words.get(1), words.subList(2, words.size())).line()));
        }
        System.exit(0);
    }

    static Login login() {
        return new Login(
                Account.LIBRARY,
                Optional.ofNullable(System.getenv(Login.VARIABLE)).map(Path::of));
    }

    private static Map<String, Object> withLogin(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(login().kafka(settings));
        if (all.containsKey("sasl.mechanism") && AppInfoParser.getVersion().startsWith("2.")) {
            all.put("sasl.client.callback.handler.class", PasswordCallbacks.class);
        }
        return all;
    }

    private Reply reply(String command, List<String> arguments) {
        try {
            List<Delivery> records = new ArrayList<>();
            run(command, arguments, records);
            return new Reply(role, Status.OK, records, command.equals("version") ? AppInfoParser.getVersion() : "");
        } catch (ExecutionException e) {
            return failed(command, Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException | RuntimeException | LinkageError e) {
            return failed(command, e);
        }
    }

    private Reply failed(String command, Throwable e) {
        return new Reply(
                role, status(command, e), List.of(), e + (e.getCause() == null ? "" : ", caused by " + e.getCause()));
    }

    /** Whether a transaction's error was fatal shows when the abort fails too. An exception of poll ends an application's loop. */
    private Status status(String command, Throwable e) {
        if (e instanceof TimeoutException && List.of("init", "commit", "abort").contains(command)) {
            return Status.RETRY;
        }
        boolean passes = switch (command) {
            case "send" -> transactional ? e instanceof KafkaException : e instanceof RetriableException;
            case "commit" -> e instanceof KafkaException;
            case "store", "close" -> e instanceof RetriableException;
            default -> false;
        };
        return passes ? Status.ERROR : Status.FATAL;
    }

    private void run(String command, List<String> arguments, List<Delivery> records)
            throws ExecutionException, InterruptedException {
        switch (command) {
            case "version" -> {}
            case "idempotent" -> createProducer("enable.idempotence", "true");
            case "transactional" -> createProducer("transactional.id", arguments.getFirst());
            case "init" -> producer().initTransactions();
            case "begin" -> producer().beginTransaction();
            case "send" -> send(Integer.parseInt(arguments.getFirst()), arguments.subList(1, arguments.size()));
            case "commit" -> producer().commitTransaction();
            case "abort" -> producer().abortTransaction();
            case "subscribe" -> createConsumer(arguments.getFirst(), true).subscribe(List.of(topic));
            case "assign" ->
                createConsumer(arguments.getFirst(), false)
                        .assign(arguments.stream().skip(1).map(this::partition).toList());
            case "poll" ->
                consumer()
                        .poll(POLL)
                        .forEach(read -> records.add(new Delivery(
                                read.partition(), read.offset(), Reply.value(String.valueOf(read.value())))));
            case "store" -> store(arguments);
            case "close" -> close();
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
    }

    private void createProducer(String key, String value) {
        transactional = key.equals("transactional.id");
        producer = new KafkaProducer<>(
                withLogin(Map.of("bootstrap.servers", bootstrap, key, value)),
                new StringSerializer(),
                new StringSerializer());
    }

    private Consumer<String, String> createConsumer(String group, boolean autoCommit) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                group,
                "enable.auto.commit",
                autoCommit,
                "auto.offset.reset",
                "earliest",
                "client.rack",
                System.getenv().getOrDefault(Racks.VARIABLE, ""),
                "isolation.level",
                "read_committed");
        consumer = new KafkaConsumer<>(withLogin(settings), new StringDeserializer(), new StringDeserializer());
        return consumer;
    }

    private void send(int partition, List<String> values) throws ExecutionException, InterruptedException {
        List<Future<?>> outcomes = new ArrayList<>();
        for (String value : values) {
            outcomes.add(producer().send(new ProducerRecord<>(topic, partition, null, value)));
            Pause.rest(BETWEEN_RECORDS);
        }
        producer().flush();
        for (Future<?> outcome : outcomes) {
            outcome.get();
        }
    }

    private void store(List<String> pairs) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (String pair : pairs) {
            String[] parts = pair.split(":", 2);
            offsets.put(partition(parts[0]), new OffsetAndMetadata(Long.parseLong(parts[1])));
        }
        consumer().commitSync(offsets);
    }

    private void close() {
        try {
            if (producer != null) {
                producer.close(Duration.ZERO);
            }
            if (consumer != null) {
                consumer.close();
            }
        } finally {
            producer = null;
            consumer = null;
        }
    }

    private TopicPartition partition(String number) {
        return new TopicPartition(topic, Integer.parseInt(number));
    }

    private Producer<String, String> producer() {
        return Objects.requireNonNull(producer, "no producer");
    }

    private Consumer<String, String> consumer() {
        return Objects.requireNonNull(consumer, "no consumer");
    }
}
