package io.tidemark.sim.mirror;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.sim.LinkFaults;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.SimStream;
import io.tidemark.sim.SimWorld;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Carries typed requests in Kafka's protocol to the brokers of one cluster. It has faults of its own. */
public final class KafkaNetwork {
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(300);
    private static final int DROP_PERMILLE = 200;
    private static final int LONGEST_DELAY_MS = 250;

    private final SimNetwork network;
    private final SeededRandomness random;
    private final List<KafkaPeer> peers = new ArrayList<>();
    private final SortedSet<Integer> callers = new TreeSet<>();
    private final List<UnaryOperator<LinkFaults>> troubles = new ArrayList<>();
    private final ResponseDamage damage;

    public KafkaNetwork(SimWorld world) {
        this.network = new SimNetwork(world);
        this.random = world.fork("bootstrap");
        this.damage = new ResponseDamage(world);
    }

    public void add(KafkaPeer peer) {
        peers.add(peer);
    }

    /** Resets the connections to a peer's process. */
    public void processEnded(ProcessThreads process) {
        network.processEnded(process);
    }

    ResponseDamage damage() {
        return damage;
    }

    /** Each of these three lasts until the returned task is run. */
    public Runnable cut() {
        return trouble(faults -> faults.withCut());
    }

    Runnable slow() {
        return trouble(faults -> faults.withExtraDelay(LONGEST_DELAY_MS));
    }

    Runnable drop() {
        return trouble(faults -> faults.withDrops(DROP_PERMILLE).withDuplicates(DROP_PERMILLE, LONGEST_DELAY_MS));
    }

    private Runnable trouble(UnaryOperator<LinkFaults> trouble) {
        troubles.add(trouble);
        callers.forEach(this::applyTroubles);
        return () -> {
            troubles.remove(trouble);
            callers.forEach(this::applyTroubles);
        };
    }

    private void applyTroubles(int caller) {
        LinkFaults faults = LinkFaults.NONE;
        for (UnaryOperator<LinkFaults> trouble : troubles) {
            faults = trouble.apply(faults);
        }
        for (KafkaPeer peer : peers) {
            network.faults(caller, peer.id(), faults);
            network.faults(peer.id(), caller, faults);
        }
    }

    /** For a process whose id is not that of a peer. */
    Sources sourcesOf(ProcessThreads caller) {
        callers.add(caller.id());
        applyTroubles(caller.id());
        return (name, address, loop) -> {
            KafkaPeer peer = address.map(this::peerAt).orElseGet(() -> random.pick(peers));
            Connection connection = new Connection(network.open(MessageKind.KAFKA, caller, peer), peer, loop);
            return connection.<SourceConnection>send(CONNECT_TIMEOUT, reply -> reply.accept(connection));
        };
    }

    private KafkaPeer peerAt(Endpoint address) {
        return peers.stream()
                .filter(peer -> peer.endpoint().equals(address))
                .findFirst()
                .orElseThrow();
    }

    /** A real one reuses the memory of a response's batches, so this overwrites them when they are no longer valid. */
    private final class Connection implements SourceConnection {
        private final SimStream stream;
        private final KafkaPeer peer;
        private final EventLoop loop;
        private final ConnectionState state = new ConnectionState();
        private final List<ByteBuffer> lent = new ArrayList<>();
        private boolean isOpen = true;

        Connection(SimStream stream, KafkaPeer peer, EventLoop loop) {
            this.stream = stream;
            this.peer = peer;
            this.loop = loop;
        }

        @Override
        public int version(Api<?, ?> api) {
            return peer.version(api);
        }

        @Override
        public <Q, R> CompletableFuture<R> call(Api<Q, R> api, int version, Q request, Duration timeout) {
            takeBack();
            return this.<R>send(
                    timeout,
                    reply -> peer.<Q, R>serve(
                            api,
                            version,
                            request,
                            state,
                            response -> reply.accept(response == null ? null : damage.applyTo(response))));
        }

        <R> CompletableFuture<R> send(Duration timeout, Consumer<Consumer<@Nullable R>> serve) {
            CompletableFuture<R> future = new CompletableFuture<>();
            stream.<R>call(timeout, serve, response -> {
                if (response == null) {
                    close();
                }
                loop.execute(() -> complete(future, response));
            });
            return future;
        }

        private <R> void complete(CompletableFuture<R> future, @Nullable R response) {
            if (response == null || !isOpen) {
                future.completeExceptionally(
                        new SourceException(SourceException.Kind.UNREACHABLE, peer.endpoint() + " does not respond"));
                return;
            }
            if (response instanceof FetchMessages.Response fetched) {
                fetched.responses().forEach(topic -> topic.partitions().forEach(each -> lent.add(each.records())));
            }
            future.complete(response);
        }

        private void takeBack() {
            lent.forEach(batches -> IntStream.range(0, batches.limit()).forEach(at -> batches.put(at, (byte) 0xdb)));
            lent.clear();
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public void close() {
            if (isOpen) {
                isOpen = false;
                takeBack();
                stream.close();
                Optional.ofNullable(peer.threads()).ifPresent(there -> there.enter(() -> state.replace(null)));
            }
        }
    }
}
