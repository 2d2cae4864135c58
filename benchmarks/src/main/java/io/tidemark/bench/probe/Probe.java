package io.tidemark.bench.probe;

import com.google.gson.Gson;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * The client process. It lives through all rows, so that its code stays compiled. A request is a line of standard input: a
 * command and its arguments in JSON, separated by tabs. The response is a line of JSON; {@code error} says what failed.
 *
 * <pre>
 *   produce     Address Produce         starts a load, and responds when its first record is through
 *   consume     Address Consume
 *   end-to-end  Address EndToEnd.Load
 *   many        Address ManyClients
 *   begin, end                          of the load's window; the load stops after the end
 *   await       records milliseconds    responds when the load has completed so many records, or after that time
 *   pause                               ends the window early; a load at full speed goes on until the end
 *   result                              waits until the load has stopped; Window.Result
 *   kill        Address Kill            Kill.Result
 * </pre>
 */
public final class Probe {
    private static final int LOOK_AGAIN_MS = 10;
    private static final int START_LIMIT_MS = 120_000;

    private final Gson gson = new Gson();
    private final Clock clock = new SystemClock();
    private Window window = new Window(clock);
    private Thread load = new Thread("probe-load");

    /** Runs until the window is over. */
    private interface Load {
        void run() throws ExecutionException, InterruptedException, TimeoutException;
    }

    private Probe() {}

    /** Serves requests until standard input ends. */
    public static void main(String[] words) throws IOException {
        Probe probe = new Probe();
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            System.out.println(probe.respond(line.split("\t", -1)));
        }
        System.exit(0);
    }

    private String respond(String[] request) {
        try {
            return gson.toJson(run(request));
        } catch (Exception failure) {
            failure.printStackTrace();
            String cause = failure.getCause() == null ? "" : ": " + failure.getCause();
            return gson.toJson(Map.of("error", failure.getMessage() + cause));
        }
    }

    private Object run(String[] request) throws ExecutionException, InterruptedException, TimeoutException {
        switch (request[0]) {
            case "produce" -> start(() -> produce(address(request), gson.fromJson(request[2], Produce.class)));
            case "consume" -> start(() -> consume(address(request), gson.fromJson(request[2], Consume.class)));
            case "end-to-end" ->
                start(() -> endToEnd(address(request), gson.fromJson(request[2], EndToEnd.Load.class)));
            case "many" -> start(() -> many(address(request), gson.fromJson(request[2], ManyClients.class)));
            case "begin" -> window.begin();
            case "await" -> await(Long.parseLong(request[1]), Duration.ofMillis(Long.parseLong(request[2])));
            case "pause" -> window.pause();
            case "end" -> window.end();
            case "result" -> {
                load.join();
                return window.result();
            }
            case "kill" -> {
                try (ProbeTarget target = connect(address(request))) {
                    return gson.fromJson(request[2], Kill.class).run(target, clock);
                }
            }
            default -> throw new IllegalArgumentException("no such command: " + request[0]);
        }
        return Map.of();
    }

    private void produce(Address address, Produce produce) {
        try (ProbeTarget target = connect(address)) {
            produce.run(target::open, window, clock, LockSupport::parkNanos);
        }
    }

    private void consume(Address address, Consume consume) {
        try (ProbeTarget target = connect(address);
                RecordSource source = target.read(consume.topic(), consume.partitions())) {
            consume.run(source, window);
        }
    }

    private void endToEnd(Address address, EndToEnd.Load plan) throws InterruptedException {
        // New groups, which have no committed offsets.
        String groups = plan.topic() + "-" + clock.wallMs() + "-";
        Window current = window;
        try (KafkaTarget target = new KafkaTarget(address)) {
            new EndToEnd(plan, current, clock, LockSupport::parkNanos)
                    .run(
                            target::open,
                            number -> KafkaSubscriber.open(
                                    address,
                                    plan.topic(),
                                    plan.partitions(),
                                    plan.groups() == 0 ? null : groups + number,
                                    current));
        }
    }

    private void many(Address address, ManyClients clients)
            throws ExecutionException, InterruptedException, TimeoutException {
        try (KafkaTarget target = new KafkaTarget(address)) {
            clients.run(target, window);
        }
    }

    private void start(Load work) throws InterruptedException {
        window = new Window(clock);
        load = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (ExecutionException | InterruptedException | TimeoutException e) {
                        window.fail(e);
                    }
                },
                "probe-load");
        load.setUncaughtExceptionHandler((thread, failure) -> window.fail(failure));
        load.start();
        for (int waitedMs = 0; window.completed() == 0 && load.isAlive(); waitedMs += LOOK_AGAIN_MS) {
            if (waitedMs == START_LIMIT_MS) {
                window.fail(new TimeoutException("no record within " + START_LIMIT_MS + " ms"));
            }
            load.join(LOOK_AGAIN_MS);
        }
    }

    private void await(long records, Duration limit) throws InterruptedException {
        long deadlineNs = clock.monotonicNs() + limit.toNanos();
        while (window.completed() < records && load.isAlive() && clock.monotonicNs() < deadlineNs) {
            load.join(LOOK_AGAIN_MS);
        }
    }

    private Address address(String[] request) {
        return gson.fromJson(request[1], Address.class);
    }

    private static ProbeTarget connect(Address address) {
        return address.grpc() ? new TidemarkTarget(address.bootstrap()) : new KafkaTarget(address);
    }
}
