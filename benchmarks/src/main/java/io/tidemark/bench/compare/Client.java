package io.tidemark.bench.compare;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.tidemark.bench.probe.Address;
import io.tidemark.bench.probe.Probe;
import io.tidemark.bench.probe.Produce;
import io.tidemark.bench.probe.Window;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One system's {@link Probe} process. It is started at the first use, and again only if it has died. */
final class Client {
    private static final long SLICE_MS = 200;
    private static final long LIMIT_MS = 240_000;

    private final Gson gson = new Gson();
    private final ProcessBuilder builder;
    private final Path log;
    private @Nullable Process process;

    /** The process exits with this one. */
    Client(String heap, String classPath, Path log) {
        List<String> flags = List.of(
                "-Xms" + heap,
                "-Xmx" + heap,
                // An earlier load can lower G1's adaptive threshold so far that a consumer's large buffers keep
                // it marking without pause. That doubles the cost of one system's client and not the other's.
                "-XX:-G1UseAdaptiveIHOP",
                "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        this.log = log;
        this.builder = new ProcessBuilder(JavaCommands.java(flags, classPath, Probe.class.getName(), List.of()))
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }

    long pid() throws IOException {
        return process().pid();
    }

    /** Ends whatever load it runs. */
    void kill() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }

    /** Returns when so many records are acknowledged in each partition, on average. */
    void fill(Address address, String topic, int partitions, Produce.Shape shape, long records)
            throws IOException, InterruptedException {
        call("produce", address, new Produce(topic, partitions, 1, shape, 0, records * partitions));
        call("result");
    }

    /** Waits until the load has stopped. */
    Window.Result result() throws IOException, InterruptedException {
        return call(Window.Result.class, () -> {}, "result");
    }

    void call(Object... request) throws IOException, InterruptedException {
        call(JsonObject.class, () -> {}, request);
    }

    /**
     * @param meanwhile called a few times per second
     * @param request the command and its arguments
     * @throws JobFailure if the command fails; if there is no response, the process is killed too
     */
    <T> T call(Class<T> type, Runnable meanwhile, Object... request) throws IOException, InterruptedException {
        StringBuilder line = new StringBuilder(request[0].toString());
        for (int i = 1; i < request.length; i++) {
            line.append('\t').append(gson.toJson(request[i]));
        }
        Process probe = process();
        FutureTask<JsonObject> exchange = new FutureTask<>(() -> exchange(probe, line + "\n"));
        new Thread(exchange, "compare-request").start();
        try {
            JsonObject response = await(exchange, meanwhile);
            if (response.has("error")) {
                throw new JobFailure(response.get("error").getAsString() + " (" + log + ")");
            }
            return gson.fromJson(response, type);
        } catch (ExecutionException | TimeoutException e) {
            probe.destroyForcibly().waitFor();
            throw new JobFailure("the client did not respond to " + request[0] + ": " + e + " (" + log + ")");
        }
    }

    private JsonObject exchange(Process probe, String request) throws IOException {
        probe.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        probe.getOutputStream().flush();
        BufferedReader responses = probe.inputReader(StandardCharsets.UTF_8);
        String response = responses.readLine();
        if (response == null) {
            throw new IOException("the process exited");
        }
        return gson.fromJson(response, JsonObject.class);
    }

    private static JsonObject await(FutureTask<JsonObject> exchange, Runnable meanwhile)
            throws ExecutionException, InterruptedException, TimeoutException {
        for (long waitedMs = 0; waitedMs < LIMIT_MS; waitedMs += SLICE_MS) {
            try {
                return exchange.get(SLICE_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException notYet) {
                meanwhile.run();
            }
        }
        throw new TimeoutException("waited " + LIMIT_MS / 1000 + " s");
    }

    private Process process() throws IOException {
        if (process == null || !process.isAlive()) {
            process = builder.start();
        }
        return process;
    }
}
