package io.tidemark.txn;

import static io.tidemark.model.TxnProtocol.V1;
import static io.tidemark.model.TxnProtocol.V2;
import static io.tidemark.txn.TestCoordinator.LAST_EPOCH;
import static io.tidemark.txn.TestCoordinator.TIMEOUT_MS;
import static io.tidemark.txn.TestCoordinator.partitions;
import static io.tidemark.txn.TestCoordinator.producer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.txn.TestCoordinator.Attempt;
import io.tidemark.txn.TxnRequest.Abort;
import io.tidemark.txn.TxnRequest.Add;
import io.tidemark.txn.TxnRequest.End;
import io.tidemark.txn.TxnRequest.Init;
import io.tidemark.txn.TxnResponse.Added;
import io.tidemark.txn.TxnResponse.Failed;
import io.tidemark.txn.TxnResponse.Granted;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Producers compete for two ids, while responses are lost, requests are repeated late, writes and markers fail, and leaders change. */
final class RandomTransactionsTest {
    @Test
    void shouldEndEachTransactionAsItsProducerWasTold() {
        long first = Long.getLong("tidemark.seed", 1);
        int runs = Integer.getInteger("tidemark.runs", 100);
        System.out.println("RandomTransactionsTest: " + runs + " seeds from " + first);
        long commits = 0;
        for (long seed = first; seed < first + runs; seed++) {
            try {
                commits += new Run(seed, SafetyRules.ALL).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("repeat with -Dtidemark.seed=" + seed + " -Dtidemark.runs=1", e);
            }
        }
        assertThat(commits).as("the runs make progress").isGreaterThanOrEqualTo(runs);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "MARKERS_AFTER_DECISION",
                "TXN_STATE_LOADED_EACH_TERM",
                "UNKNOWN_OUTCOME_IS_NO_FAILURE",
                "END_CHECKS_EPOCH",
                "LOAD_RESUMES_MARKERS"
            })
    void shouldFindAPlantedFault(SafetyRule rule) {
        assertThatThrownBy(() ->
                        LongStream.range(0, 100).forEach(seed -> new Run(seed, SafetyRules.without(rule)).play()))
                .isInstanceOf(AssertionError.class);
    }

    private record Key(long producerId, long number) {}

    /** A transaction as its producer knows it. */
    private static final class Txn {
        final SortedSet<TopicPartition> added = new TreeSet<>();
        final List<TxnResponse> toCommit = new ArrayList<>();
        final TxnProtocol protocol;
        Key key;
        boolean wantsCommit;

        Txn(TxnProtocol protocol) {
            this.protocol = protocol;
        }
    }

    private static final class Client {
        final String id;
        ProducerIdAndEpoch producer;
        Txn txn;
        /** Is sent until it gets a response that is not retriable. */
        TxnRequest request;

        boolean isWaiting;

        Client(String id) {
            this.id = id;
            request = new Init(id, TIMEOUT_MS, null);
        }
    }

    private static final class Run {
        private final Random random;
        private final TestCoordinator broker;
        private final List<Client> clients = new ArrayList<>();
        private final List<Txn> txns = new ArrayList<>();
        private final List<Runnable> delayed = new ArrayList<>();
        private final Map<ProducerIdAndEpoch, Client> owners = new HashMap<>();
        private final Map<Key, Boolean> outcomes = new HashMap<>();
        private final Map<Key, SortedSet<TopicPartition>> marked = new HashMap<>();
        private int openRequests;

        Run(long seed, SafetyRules rules) {
            random = new Random(seed);
            broker = new TestCoordinator(1 << 20, rules);
            broker.startWith("a", producer(7, LAST_EPOCH - random.nextInt(6)));
            broker.holdsWrites = true;
            broker.holdsMarkers = true;
            broker.holdsProducerIds = true;
            clients.addAll(List.of(new Client("a"), new Client("b")));
        }

        long play() {
            for (int i = 0; i < 600; i++) {
                step(random.nextInt(100));
                broker.coordinator
                        .committedState(0)
                        .ifPresent(state -> assertThat(state).isEqualTo(broker.replay()));
            }
            for (int i = 0; i < 60; i++) {
                while (!broker.writes.isEmpty() || !broker.openAttempts.isEmpty() || !broker.allocations.isEmpty()) {
                    progress(true);
                }
                broker.advance(TIMEOUT_MS / 20);
            }
            assertThat(openRequests).isZero();
            assertThat(broker.replay().values()).noneMatch(txn -> txn.state().isOpen());
            txns.stream().filter(txn -> txn.key != null).forEach(this::checkOutcome);
            return outcomes.values().stream().filter(commit -> commit).count();
        }

        private void step(int choice) {
            if (choice < 40) {
                act(clients.get(random.nextInt(clients.size())));
            } else if (choice < 86) {
                progress(false);
            } else if (choice < 90 && !delayed.isEmpty()) {
                delayed.remove(random.nextInt(delayed.size())).run();
            } else if (choice < 96) {
                broker.advance(random.nextInt(random.nextInt(8) == 0 ? TIMEOUT_MS : 200));
            } else if (choice == 96 && !broker.writes.isEmpty()) {
                broker.failWrite(random.nextBoolean());
            } else if (choice == 97) {
                broker.elect();
            } else if (choice == 98 && clients.size() < 4) {
                clients.add(new Client(random.nextBoolean() ? "a" : "b"));
            } else if (choice == 99) {
                send(new Abort("a", false), response -> {});
            }
        }

        private void progress(boolean isHealthy) {
            if (!broker.writes.isEmpty() && random.nextBoolean()) {
                broker.commitWrite();
            } else if (!broker.allocations.isEmpty()) {
                broker.allocate(
                        isHealthy || random.nextInt(4) > 0
                                ? OptionalLong.of(broker.nextProducerId++)
                                : OptionalLong.empty());
            } else if (!broker.openAttempts.isEmpty()) {
                Attempt attempt = broker.openAttempts.remove(random.nextInt(broker.openAttempts.size()));
                SortedSet<TopicPartition> done = new TreeSet<>(attempt.partitions());
                done.removeIf(partition -> !isHealthy && random.nextInt(8) == 0);
                Key key = new Key(
                        attempt.marker().producer().id(), attempt.marker().number());
                boolean commit = attempt.marker().commit();
                assertThat(outcomes.computeIfAbsent(key, unused -> commit))
                        .as("one outcome of %s", key)
                        .isEqualTo(commit);
                marked.computeIfAbsent(key, unused -> new TreeSet<>()).addAll(done);
                attempt.callback().accept(done);
                broker.loops.runAll();
            }
        }

        private void act(Client client) {
            if (client.isWaiting) {
                return;
            }
            if (client.request == null) {
                client.request = nextRequest(client);
            }
            TxnRequest request = client.request;
            Txn txn = client.txn;
            // Version 1 cannot distinguish a late copy from a request of the next transaction (KAFKA-17754).
            if (request instanceof Init init ? init.current() != null : txn.protocol == V2) {
                delayed.add(() -> send(request, response -> observe(client, txn, request, response)));
            }
            client.isWaiting = true;
            send(request, response -> {
                client.isWaiting = false;
                observe(client, txn, request, response);
                if (random.nextInt(6) > 0) {
                    receive(client, response);
                }
            });
        }

        private TxnRequest nextRequest(Client client) {
            if (client.txn == null) {
                client.txn = new Txn(random.nextBoolean() ? V1 : V2);
                txns.add(client.txn);
            }
            Txn txn = client.txn;
            if (random.nextInt(20) == 0) {
                return new Init(client.id, TIMEOUT_MS, client.producer);
            } else if (txn.key == null && txn.protocol == V2 && random.nextInt(8) == 0) {
                return new End(client.id, client.producer, false, V2);
            } else if (txn.key == null || random.nextInt(3) == 0) {
                return new Add(
                        client.id, client.producer, partitions(random.nextInt(3), random.nextInt(3)), txn.protocol);
            }
            txn.wantsCommit = random.nextInt(4) > 0;
            return new End(client.id, client.producer, txn.wantsCommit, txn.protocol);
        }

        private void send(TxnRequest request, Consumer<TxnResponse> callback) {
            openRequests++;
            broker.coordinator.submit(request, response -> {
                openRequests--;
                callback.accept(response);
            });
            broker.loops.runAll();
        }

        /** Sees each response, also a lost one and that to a late copy. */
        private void observe(Client client, Txn txn, TxnRequest request, TxnResponse response) {
            if (response instanceof Granted granted) {
                assertThat(granted.producer().epoch()).isBetween((short) 0, LAST_EPOCH);
                assertThat(owners.computeIfAbsent(granted.producer(), unused -> client))
                        .isSameAs(client);
            } else if (response instanceof Added added && request instanceof Add add) {
                Key key = new Key(add.producer().id(), added.number());
                if (txn.key == null) {
                    txns.stream()
                            .filter(other -> other.key != null && other.key.producerId() == key.producerId())
                            .forEach(earlier -> {
                                assertThat(earlier.key.number()).isLessThan(key.number());
                                assertThat(marked.get(earlier.key)).containsAll(earlier.added);
                            });
                    txn.key = key;
                }
                assertThat(key).isEqualTo(txn.key);
                txn.added.addAll(add.partitions());
            }
            if (request instanceof End end && end.commit()) {
                txn.toCommit.add(response);
            }
        }

        private void receive(Client client, TxnResponse response) {
            if (response instanceof Granted granted) {
                client.producer = granted.producer();
                client.txn = null;
                client.request = null;
            } else if (!(response instanceof Failed failed)) {
                client.request = null;
            } else if (!failed.error().isRetriable() || failed.error() == ErrorCode.UNKNOWN_SERVER_ERROR) {
                recover(client);
            }
        }

        private void recover(Client client) {
            if (client.request instanceof Init) {
                clients.remove(client);
                if (clients.stream().noneMatch(other -> other.id.equals(client.id))) {
                    clients.add(new Client(client.id));
                }
            } else {
                client.request = new Init(client.id, TIMEOUT_MS, client.producer);
            }
        }

        private void checkOutcome(Txn txn) {
            assertThat(marked.get(txn.key)).as("the markers of %s", txn.key).containsAll(txn.added);
            boolean committed = outcomes.get(txn.key);
            assertThat(committed && !txn.wantsCommit)
                    .as("%s committed by itself", txn.key)
                    .isFalse();
            assertThat(txn.toCommit)
                    .as("the responses to the commit of %s", txn.key)
                    .allMatch(response -> response instanceof Failed failed
                            ? !committed || failed.error().outcome() == ErrorCode.Outcome.UNKNOWN
                            : committed);
        }
    }
}
