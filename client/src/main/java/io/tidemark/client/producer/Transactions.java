package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.group.GroupMembership;
import io.tidemark.client.group.TransactionMapper;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The transaction calls of a {@link Producer} in a form that never blocks. Thread-safe, and usable on the producer's
 * own thread. A future fails with the exception that the blocking form would throw, and its dependent actions must not
 * block. A call in the wrong state throws {@link IllegalStateException} at once. An init, a commit or an abort may be
 * repeated while it is in progress and after it has succeeded.
 */
public final class Transactions {
    private final ProducerConfig.Transactional settings;
    private final Duration timeout;
    private final ClusterClient cluster;
    private final Sender sender;
    private final Lock lock;
    private final Host host;
    private final GroupCalls coordinator;
    private final GroupCalls groups;

    // Under the lock.
    private final TransactionMachine machine = new TransactionMachine();
    private final List<CompletableFuture<Void>> waiters = new ArrayList<>();
    private @Nullable CompletableFuture<Void> offsetsResult;

    /** Used on the loop alone. */
    private Cancellable offsetsCall = () -> {};

    /** The rest of the producer. */
    interface Host {
        /** Under the lock: whether a record has no result yet. */
        boolean hasOpenSends();

        /** Under the lock: a call has begun or ended. */
        void onChange();

        /** Fails the records that wait for their topic's metadata. */
        void failWaiting(TidemarkException why);
    }

    Transactions(ProducerConfig config, ClusterClient cluster, Sender sender, Lock lock, Host host) {
        this.settings = config.transactional().orElseThrow();
        this.timeout = Collections.max(
                List.of(config.times().maxBlock(), config.times().request()));
        this.cluster = cluster;
        this.sender = sender;
        this.lock = lock;
        this.host = host;
        this.coordinator = GroupCalls.ofTransactions(cluster);
        this.groups = new GroupCalls(cluster);
    }

    /** See {@link Producer#initTransactions}. */
    public CompletableFuture<Void> init() {
        return start(machine::init);
    }

    /** See {@link Producer#beginTransaction}. */
    public void begin() {
        update(machine::begin);
    }

    /** See {@link Producer#sendOffsetsToTransaction}. One at a time; a commit waits for it. */
    @SuppressWarnings("ReferenceEquality") // The future identifies the call.
    public CompletableFuture<Void> sendOffsets(Map<TopicPartition, CommittedOffset> offsets, GroupMembership member) {
        SortedMap<TopicPartition, CommittedOffset> copy = new TreeMap<>(offsets);
        return asFuture(() -> {
            if (copy.isEmpty()) {
                machine.requireOpen();
                return CompletableFuture.completedFuture(null);
            }
            machine.sendOffsets();
            var request = TransactionMapper.commitOffsets(settings.id(), requireProducer(), member, copy);
            CompletableFuture<Void> result = new CompletableFuture<>();
            offsetsResult = result;
            cluster.loop().execute(() -> {
                if (read(() -> result == offsetsResult)) {
                    offsetsCall = groups.call(
                            member.group(),
                            request,
                            timeout,
                            () -> update(machine::onOffsetsRepeated),
                            this::onOffsets);
                }
            });
            return result;
        });
    }

    /** See {@link Producer#commitTransaction}. */
    public CompletableFuture<Void> commit() {
        return start(machine::commit);
    }

    /** See {@link Producer#abortTransaction}. */
    public CompletableFuture<Void> abort() {
        return start(machine::abort);
    }

    private CompletableFuture<Void> start(BooleanSupplier call) {
        return asFuture(() -> {
            if (!call.getAsBoolean()) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> result = new CompletableFuture<>();
            waiters.add(result);
            host.onChange();
            sender.wake();
            wake();
            return result;
        });
    }

    private CompletableFuture<Void> asFuture(Supplier<CompletableFuture<Void>> call) {
        try {
            return read(call);
        } catch (TidemarkException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Blocks until the call completes. An interrupt ends the wait, but not the call. */
    void await(Supplier<CompletableFuture<Void>> call, boolean isCommit) {
        if (cluster.loop().inLoop()) {
            throw new IllegalStateException(
                    "this call would deadlock on the producer's own thread; use transactions()");
        }
        try {
            call.get().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TidemarkException known ? known : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw isCommit
                    ? new CommitUnknownException(ErrorCode.REQUEST_TIMED_OUT, "interrupted", true)
                    : new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, "interrupted");
        }
    }

    /** To be used under the lock. */
    TransactionMachine machine() {
        return machine;
    }

    void onSendFailed(TidemarkException failure) {
        if (read(() -> machine.fail(failure.error(), "a record failed: " + failure.getMessage()))) {
            wake();
        }
    }

    void wake() {
        cluster.loop().execute(this::advance);
    }

    /** On the loop. Fails the calls in progress. */
    void close() {
        coordinator.close();
        groups.close();
        apply(machine::close);
        endOffsets();
    }

    /** Sends in flight need not be awaited before an abort: its new epoch fences them. */
    private void advance() {
        if (read(machine::discards)) {
            String why = "the transaction has failed or is aborted";
            host.failWaiting(new TidemarkException(ErrorCode.INVALID_TXN_STATE, why));
            sender.discard(why);
            endOffsets();
        }
        apply(() -> {});
    }

    private void onOffsets(Reply<SortedMap<TopicPartition, ErrorCode>> reply) {
        update(() -> {
            if (reply instanceof Reply.Failure<?> failure) {
                machine.fail(failure.error(), "its offsets failed: " + failure.message());
            } else {
                Objects.requireNonNull(reply.orNull()).forEach((partition, error) -> {
                    if (error != ErrorCode.NONE) {
                        machine.fail(error, "the group's coordinator refused the offset of " + partition);
                    }
                });
            }
        });
        endOffsets();
        advance();
    }

    private void endOffsets() {
        offsetsCall.cancel();
        read(this::takeOffsetsResult).run();
    }

    private Runnable takeOffsetsResult() {
        List<CompletableFuture<Void>> open = offsetsResult == null ? List.of() : List.of(offsetsResult);
        offsetsResult = null;
        machine.onOffsetsEnded();
        TidemarkException problem = machine.problem();
        return completion(
                open,
                problem == null && machine.discards()
                        ? new TidemarkException(ErrorCode.INVALID_TXN_STATE, "the transaction is aborted")
                        : problem);
    }

    /** Takes the waiters in the same locked step that ends their call, so that none gets the result of a later one. */
    private void apply(Runnable event) {
        Runnable effect = read(() -> {
            event.run();
            TransactionMachine.Request next = machine.next(host.hasOpenSends());
            if (next != null) {
                var request = request(next);
                return () -> coordinator.call(
                        settings.id(), request, timeout, () -> update(machine::onRepeated), this::onReply);
            }
            if (machine.isBusy() || waiters.isEmpty()) {
                return () -> {};
            }
            List<CompletableFuture<Void>> done = List.copyOf(waiters);
            waiters.clear();
            host.onChange();
            return completion(done, machine.problem());
        });
        effect.run();
    }

    private AdminRequest<?, ?, ProducerIdAndEpoch> request(TransactionMachine.Request kind) {
        return kind == TransactionMachine.Request.INIT
                ? TransactionMapper.init(settings.id(), settings.timeout())
                : TransactionMapper.end(settings.id(), requireProducer(), kind == TransactionMachine.Request.COMMIT);
    }

    private void onReply(Reply<ProducerIdAndEpoch> reply) {
        if (reply instanceof Reply.Value<ProducerIdAndEpoch> granted) {
            sender.beginEpoch(new Wire.ProducerIdentity(
                    granted.value().id(), granted.value().epoch()));
            apply(() -> machine.onGranted(granted.value()));
        } else if (reply instanceof Reply.Failure<?> failure) {
            apply(() -> machine.onRefused(failure.error(), failure.message()));
        }
    }

    private ProducerIdAndEpoch requireProducer() {
        return Objects.requireNonNull(machine.producer());
    }

    private static Runnable completion(List<CompletableFuture<Void>> futures, @Nullable TidemarkException failure) {
        return () -> futures.forEach(future -> {
            if (failure == null) {
                future.complete(null);
            } else {
                future.completeExceptionally(failure);
            }
        });
    }

    private void update(Runnable action) {
        read(() -> {
            action.run();
            return true;
        });
    }

    <T> T read(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
