package io.tidemark.sim.quota;

import io.tidemark.model.ClientQuota;
import io.tidemark.model.QuotaKey;
import io.tidemark.model.QuotaTable;
import io.tidemark.runtime.Clock;
import io.tidemark.server.quota.ClientName;
import io.tidemark.sim.check.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * No client gets more from one broker process than the quotas that this process has read allow (Q1). It counts the bytes itself, by
 * the process's clock, and grants the slack of docs/quotas.md: a second's worth, one request for each connection, and waits that end
 * after ten seconds. Nor is a producer held for longer than its turn.
 */
final class QuotaCheck {
    static final String NAME = "WithinQuota";

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_WAIT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long ROUNDING_NS = TimeUnit.MICROSECONDS.toNanos(1);

    private final int brokerId;
    private final Clock clock;
    private final Consumer<Violation> violations;

    /** Nothing depends on its order. */
    private final Map<Account, Ledger> ledgers = new HashMap<>();

    private List<ClientQuota> quotas = List.of();
    private QuotaTable table = QuotaTable.EMPTY;

    /** A part of the name is empty if clients that differ in it share the amount. */
    private record Account(QuotaKey key, double rate, String user, String clientId) {}

    QuotaCheck(int brokerId, Clock clock, Consumer<Violation> violations) {
        this.brokerId = brokerId;
        this.clock = clock;
        this.violations = violations;
    }

    /** Those that the process has read last. */
    List<ClientQuota> quotas() {
        return quotas;
    }

    /** A change forgives the debts of the quotas that it changes. */
    void adopt(List<ClientQuota> all) {
        quotas = all;
        table = new QuotaTable(all);
        ledgers.keySet()
                .removeIf(known ->
                        !accountOf(known.key(), known.user(), known.clientId()).equals(Optional.of(known)));
    }

    private Optional<Account> accountOf(QuotaKey key, String user, String clientId) {
        return table.ofClient(key, user, clientId)
                .map(match -> new Account(
                        key,
                        match.value(),
                        match.entity().user().isPresent() ? user : "",
                        match.entity().clientId().isPresent() ? clientId : ""));
    }

    /** For a connection whose first request has just arrived. */
    Meter open(ClientName client, QuotaKey key) {
        Meter meter = new Meter(client, key);
        meter.account().ifPresent(account -> meter.hold(meter.ledger(account).debtNs(clock.monotonicNs())));
        return meter;
    }

    /** The bytes of one connection. */
    final class Meter {
        private final ClientName client;
        private final QuotaKey key;
        private long nextAtNs = clock.monotonicNs();

        private Meter(ClientName client, QuotaKey key) {
            this.client = client;
            this.key = key;
        }

        /** A request starts. Returns the bytes a second that hold for it, which may be infinite. */
        double start() {
            long earlyNs = nextAtNs - clock.monotonicNs();
            if (earlyNs > ROUNDING_NS) {
                report("a request " + TimeUnit.NANOSECONDS.toMicros(earlyNs) + " us before its " + key.key()
                        + " covers the earlier ones");
            }
            return account().map(Account::rate).orElse(Double.POSITIVE_INFINITY);
        }

        /** @param rate as {@link #start} returned it */
        void fetched(long bytes, int batches, double rate) {
            if (batches > 1 && bytes > rate) {
                report(batches + " batches of " + bytes + " bytes at once, with a quota of " + rate);
            }
            if (bytes > 0) {
                count(bytes);
            }
        }

        void count(long bytes) {
            account()
                    .ifPresent(account -> hold(
                            ledger(account).charge((double) bytes * SECOND_NS / account.rate(), clock.monotonicNs())));
        }

        /** The broker holds the next request for so long. Not for fetches, which fair shares may hold too. */
        void held(long waitNs) {
            long lateNs = waitNs - Math.max(0, nextAtNs - clock.monotonicNs());
            if (lateNs > ROUNDING_NS) {
                report("a request " + TimeUnit.NANOSECONDS.toMicros(lateNs) + " us after its turn under " + key.key());
            }
        }

        private void hold(double turnNs) {
            nextAtNs = Math.max(nextAtNs, clock.monotonicNs() + Math.min((long) turnNs, LONGEST_WAIT_NS));
        }

        private Ledger ledger(Account account) {
            return ledgers.computeIfAbsent(account, _ -> new Ledger(clock.monotonicNs()));
        }

        private Optional<Account> account() {
            return accountOf(key, client.user(), client.clientId());
        }

        private void report(String what) {
            violations.accept(
                    new Violation(NAME, "Q1: broker " + brokerId + " serves " + client.clientId() + " " + what));
        }
    }
}
