package io.tidemark.bench.probe;

import com.google.gson.Gson;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The client process. It lives through all rows, so that its code stays compiled. A request is a line of standard input: a
 * command and its arguments in JSON, separated by tabs. The response is a line of JSON; {@code error} says what failed.
 *
 * <pre>
 *   produce   Address Produce     starts a load, and responds when its first record is through
 *   consume   Address Consume
 *   begin, end                    of the load's window; the load stops after the end
 *   result                        waits until the load has stopped; Window.Result
 *   kill      Address Kill        Kill.Result
 * </pre>
 */
public final class Probe {
    private static final int LOOK_AGAIN_MS = 10;
    private static final int START_LIMIT_MS = 60_000;

    private final Gson gson = new Gson();
    private final Clock clock = new SystemClock();
    private Window window = new Window(clock);
    private Thread load = new Thread("probe-load");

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
            case "produce" -> {
                Produce produce = gson.fromJson(request[2], Produce.class);
                start(request[1], target -> produce.run(target::open, window, clock, LockSupport::parkNanos));
            }
            case "consume" -> {
                Consume consume = gson.fromJson(request[2], Consume.class);
                start(request[1], target -> {
                    try (RecordSource source = target.read(consume.topic(), consume.partitions())) {
                        consume.run(source, window);
                    }
                });
            }
            case "begin" -> window.begin();
            case "end" -> window.end();
            case "result" -> {
                load.join();
                return window.result();
            }
            case "kill" -> {
                try (ProbeTarget target = connect(request[1])) {
                    return gson.fromJson(request[2], Kill.class).run(target, clock);
                }
            }
            default -> throw new IllegalArgumentException("no such command: " + request[0]);
        }
        return Map.of();
    }

    private void start(String address, Consumer<ProbeTarget> work) throws InterruptedException {
        window = new Window(clock);
        load = new Thread(
                () -> {
                    try (ProbeTarget target = connect(address)) {
                        work.accept(target);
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

    private ProbeTarget connect(String json) {
        Address address = gson.fromJson(json, Address.class);
        return address.grpc() ? new TidemarkTarget(address.bootstrap()) : new KafkaTarget(address);
    }
}
