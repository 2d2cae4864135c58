package io.tidemark.bench.silence;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The clients of one round. Each sends a record to every partition every 20 ms, whether or not the earlier ones are acknowledged. */
final class Load implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofMillis(20);

    private final Ledger ledger;
    private final Map<String, LoadClient> clients = new LinkedHashMap<>();
    private final List<CompletableFuture<Void>> loops = new ArrayList<>();
    private volatile boolean isClosed;

    /** Opens a client. */
    @FunctionalInterface
    interface Opener {
        LoadClient open(LoadClient.Listener listener) throws IOException;
    }

    private interface Step {
        void run() throws IOException;
    }

    Load(Ledger ledger) {
        this.ledger = ledger;
    }

    void add(String name, Opener opener) throws IOException {
        LoadClient client = opener.open(
                (event, partition, id) -> ledger.note(name, event, partition, id, Waiting.CLOCK.monotonicNs()));
        clients.put(name, client);
        repeat(client::poll);
        repeat(() -> {
            for (int partition : Operator.PARTITIONS) {
                client.send(partition, ledger.nextId());
            }
            Waiting.pause(PERIOD);
        });
    }

    List<String> names() {
        return List.copyOf(clients.keySet());
    }

    /** Whether every client has written and read every partition since the ledger's mark. Throws what a client has thrown. */
    boolean flows() {
        loops.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        return names().stream()
                .allMatch(name -> Stream.of(Ledger.Event.values())
                        .allMatch(event -> Double.isFinite(ledger.pauseSeconds(name, event, Operator.PARTITIONS))));
    }

    private void repeat(Step step) {
        Runnable loop = () -> {
            try {
                while (!isClosed) {
                    step.run();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        loops.add(CompletableFuture.runAsync(loop, task -> new Thread(task, "load").start()));
    }

    @Override
    public void close() {
        isClosed = true;
        loops.forEach(each -> each.exceptionally(failure -> null).join());
        clients.values().forEach(LoadClient::close);
    }
}
