package io.tidemark.cli.debug;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Failures;
import io.tidemark.cli.support.Units;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** Collects parts into a zip. A part that fails, hangs or grows too large keeps its lines so far, and the manifest says why. */
final class Bundle implements AutoCloseable {
    private static final int PARTS_AT_ONCE = 12;

    /** @param error null if the part is complete */
    record Outcome(String name, int bytes, @Nullable String error) {}

    private final ZipOutputStream zip;
    private final Duration timeout;
    private final int maxPartBytes;
    private final List<Outcome> outcomes = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "tidemark-bundle");
        thread.setDaemon(true);
        return thread;
    });

    Bundle(OutputStream out, Duration timeout, int maxPartBytes) {
        this.zip = new ZipOutputStream(out);
        this.timeout = timeout;
        this.maxPartBytes = maxPartBytes;
    }

    /** Throws {@link IOException} only if the zip cannot be written. */
    void add(List<Part> parts) throws IOException, InterruptedException {
        for (int from = 0; from < parts.size(); from += PARTS_AT_ONCE) {
            List<Content> batch = parts.stream()
                    .skip(from)
                    .limit(PARTS_AT_ONCE)
                    .map(Content::new)
                    .toList();
            List<Future<Void>> results = threads.invokeAll(batch, timeout.toMillis(), TimeUnit.MILLISECONDS);
            for (int i = 0; i < batch.size(); i++) {
                String name = batch.get(i).part.name();
                String error = error(results.get(i));
                byte[] bytes = batch.get(i).bytes.toByteArray();
                if (error == null || bytes.length > 0) {
                    put(name, bytes);
                }
                outcomes.add(new Outcome(name, bytes.length, error));
            }
        }
    }

    List<Outcome> outcomes() {
        return List.copyOf(outcomes);
    }

    JsonObject manifest() {
        JsonArray parts = new JsonArray();
        for (Outcome outcome : outcomes) {
            JsonObject json = new JsonObject();
            json.addProperty("name", outcome.name());
            json.addProperty("bytes", outcome.bytes());
            json.addProperty("error", outcome.error());
            parts.add(json);
        }
        JsonObject manifest = new JsonObject();
        manifest.add("parts", parts);
        return manifest;
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        try (zip) {
            String json = new GsonBuilder()
                    .setPrettyPrinting()
                    .disableHtmlEscaping()
                    .create()
                    .toJson(manifest());
            put("manifest.json", (json + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The cause of a failure, without secrets. */
    static String describe(Throwable failure) {
        Throwable cause = failure instanceof ExecutionException ? failure.getCause() : failure;
        if (cause == null || cause.getMessage() == null) {
            return Objects.requireNonNullElse(cause, failure).getClass().getSimpleName();
        }
        return cause instanceof ExecutionException
                ? describe(cause)
                : Redaction.text(cause instanceof IOException io ? Failures.words(io) : cause.getMessage());
    }

    private @Nullable String error(Future<Void> result) throws InterruptedException {
        try {
            result.get();
            return null;
        } catch (CancellationException e) {
            return "not finished within " + timeout.toMillis() + " ms";
        } catch (ExecutionException e) {
            return describe(e);
        }
    }

    private void put(String name, byte[] bytes) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(bytes);
        zip.closeEntry();
    }

    private final class Content implements Callable<Void> {
        private final Part part;

        /** Synchronized, so it holds whole lines even while a late source still writes. */
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Content(Part part) {
            this.part = part;
        }

        @Override
        public Void call() throws Exception {
            part.source().write(line -> {
                byte[] encoded = (line + "\n").getBytes(StandardCharsets.UTF_8);
                if (encoded.length > maxPartBytes - bytes.size()) {
                    throw new IllegalStateException("truncated at " + Units.bytes(maxPartBytes));
                }
                bytes.writeBytes(encoded);
            });
            return null;
        }
    }
}
