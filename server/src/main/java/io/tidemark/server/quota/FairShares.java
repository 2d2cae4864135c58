package io.tidemark.server.quota;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;

/**
 * Divides one resource while it is overloaded. Pure: time is an argument. Thread-safe.
 *
 * <p>Nobody is slowed until a light client has waited for the resource. After each period in which one has, the capacity that all may use
 * together shrinks; after any other it grows, until it holds nobody back. It is divided max-min fairly: between tenants, which are
 * principals or the addresses of anonymous clients, and then between each tenant's client ids.
 */
final class FairShares {
    static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(100);
    static final int MAX_CLIENTS = 1_000;

    /** The capacity stays above this part of the highest use, because less may not help: the cause can lie elsewhere. */
    static final double MIN_PART = 0.25;

    private static final double SHRINK = 0.8;
    /** At this pace light clients wait in about one period of twelve. */
    private static final double GROW = 1.02;
    /** After {@link #CALM_PERIODS}, when the light clients are probably gone. */
    private static final double GROW_FAST = 1.2;

    private static final int CALM_PERIODS = 20;
    /** A client is light if it uses at most this part of its share, and at most {@link #LIGHT_PART} of all use before any was slowed. */
    private static final double LIGHT_PART_OF_SHARE = 0.5;

    private static final double LIGHT_PART = 0.05;
    /** The weight of the last period in a client's rate. */
    private static final double SMOOTHING = 0.2;
    /** Short, because a burst is what makes others wait. */
    private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long MAX_DEBT_NS = TimeUnit.SECONDS.toNanos(2);
    /** Its multiples spread evenly between two integers. */
    private static final double GOLDEN_RATIO = 1.618_033_988_749_895;

    private static final double UNLIMITED = Double.POSITIVE_INFINITY;

    /** While it is false nothing is counted, and no lock is taken. */
    private volatile boolean isMeasuring;

    // Guarded by this. Rates are amounts per nanosecond.
    private final Map<ClientName, Tenant> tenants = new HashMap<>();
    private final Map<ClientName, Client> clients = new HashMap<>();
    private long periodStartNs;
    private long lastWaitNs;
    private double capacity = UNLIMITED;
    private double tenantShare = UNLIMITED;
    private double peakRate;
    private int calmPeriods;
    private double jitter;

    /** In the period after the capacity has shrunk, clients still wait for what was queued before. */
    private boolean isDraining;

    private static final class Tenant {
        private final List<Client> clients = new ArrayList<>();
        private double clientShare;

        Tenant(double clientShare) {
            this.clientShare = clientShare;
        }

        DoubleStream demands() {
            return clients.stream().mapToDouble(client -> client.wasHeld ? UNLIMITED : client.rate);
        }
    }

    private static final class Client {
        private final Tenant tenant;
        private final Bucket bucket;
        private double rate = Double.NaN;
        private boolean isLight;
        private long lastUseNs;

        // In this period.
        private long amount;
        private boolean hasWaited;
        private boolean wasHeld;

        Client(Tenant tenant, long nowNs) {
            this.tenant = tenant;
            bucket = new Bucket(BURST_NS, MAX_DEBT_NS, nowNs);
        }
    }

    /**
     * Counts a use, and returns how long its connection must wait before the next.
     *
     * @param waited whether this use had to wait because the resource is saturated
     */
    long use(ClientName name, long amount, boolean waited, long nowNs) {
        return isMeasuring || waited ? count(name, Math.max(1, amount), waited, nowNs) : 0;
    }

    /** How long a new connection of the client must wait. */
    long debtNs(ClientName name, long nowNs) {
        return isMeasuring ? count(name, 0, false, nowNs) : 0;
    }

    synchronized int clientCount() {
        return clients.size();
    }

    private synchronized long count(ClientName name, long amount, boolean waited, long nowNs) {
        if (!isMeasuring) {
            isMeasuring = true;
            periodStartNs = nowNs;
            lastWaitNs = nowNs;
        } else if (waited) {
            lastWaitNs = nowNs;
        }
        long waitNs = charge(clientOf(name, nowNs), amount, waited, nowNs);
        if (nowNs - periodStartNs >= PERIOD_NS) {
            endPeriod(nowNs);
        }
        return waitNs;
    }

    private Client clientOf(ClientName name, long nowNs) {
        Client known = clients.get(name);
        if (known != null) {
            return known;
        }
        return clients.computeIfAbsent(clients.size() < MAX_CLIENTS ? name : ClientName.OTHERS, counted -> {
            Tenant tenant = tenants.computeIfAbsent(counted.withClientId(""), _ -> new Tenant(tenantShare));
            Client client = new Client(tenant, nowNs);
            tenant.clients.add(client);
            return client;
        });
    }

    private long charge(Client client, long amount, boolean waited, long nowNs) {
        client.amount += amount;
        client.hasWaited |= waited;
        client.lastUseNs = nowNs;
        if (client.isLight || capacity == UNLIMITED) {
            return 0;
        }
        double costNs = amount / client.tenant.clientShare;
        // Without an amount it is a new connection, whose size is not known.
        long debtNs = amount == 0 ? client.bucket.debtNs(nowNs) : client.bucket.take(costNs, (double) amount, nowNs);
        client.wasHeld |= debtNs > 0;
        // Clients with equal shares would stay in step and come back together, so each is released anywhere in its
        // turn.
        jitter = (jitter + GOLDEN_RATIO) % 1;
        return Math.max(0, debtNs - (long) (jitter * Math.min(costNs, (double) debtNs)));
    }

    private void endPeriod(long nowNs) {
        forgetIdle(nowNs);
        Collection<Client> all = clients.values();
        double totalRate = 0;
        for (Client client : all) {
            double rate = (double) client.amount / (nowNs - periodStartNs);
            client.rate = Double.isNaN(client.rate) ? rate : client.rate + SMOOTHING * (rate - client.rate);
            client.wasHeld |= client.bucket.debtNs(nowNs) > 0;
            totalRate += client.rate;
        }
        divide(Math.min(capacity, totalRate), totalRate);
        adjust(all, totalRate);
        divide(capacity, totalRate);
        for (Client client : all) {
            client.amount = 0;
            client.hasWaited = false;
            client.wasHeld = false;
        }
        periodStartNs = nowNs;
        if (capacity == UNLIMITED && nowNs - lastWaitNs >= CALM_PERIODS * PERIOD_NS) {
            isMeasuring = false;
            tenants.clear();
            clients.clear();
        }
    }

    private void forgetIdle(long nowNs) {
        Predicate<Client> isIdle = client -> nowNs - client.lastUseNs > MAX_DEBT_NS;
        clients.values().removeIf(isIdle);
        tenants.values().forEach(tenant -> tenant.clients.removeIf(isIdle));
        tenants.values().removeIf(tenant -> tenant.clients.isEmpty());
    }

    private void adjust(Collection<Client> all, double totalRate) {
        if (isDraining) {
            isDraining = false;
        } else if (totalRate > 0 && all.stream().anyMatch(client -> client.isLight && client.hasWaited)) {
            peakRate = Math.max(peakRate, totalRate);
            capacity = Math.max(MIN_PART * peakRate, SHRINK * Math.min(capacity, totalRate));
            calmPeriods = 0;
            isDraining = true;
        } else if (calmPeriods < CALM_PERIODS) {
            capacity *= GROW;
            calmPeriods++;
        } else if (all.stream().anyMatch(client -> client.wasHeld)) {
            capacity *= GROW_FAST;
        } else {
            capacity = UNLIMITED;
            peakRate = 0;
        }
    }

    private void divide(double rate, double totalRate) {
        tenantShare = share(
                rate,
                tenants.values().stream().mapToDouble(tenant -> tenant.demands().sum()));
        for (Tenant tenant : tenants.values()) {
            tenant.clientShare = share(tenantShare, tenant.demands());
            double lightRate =
                    Math.min(LIGHT_PART_OF_SHARE * tenant.clientShare, LIGHT_PART * Math.max(peakRate, totalRate));
            tenant.clients.forEach(client -> client.isLight = !client.wasHeld && client.rate <= lightRate);
        }
    }

    /** The most that each may use: those who want less get what they want, and the others divide the rest. */
    private static double share(double rate, DoubleStream demands) {
        double[] ascending = demands.sorted().toArray();
        double left = rate;
        int sharers = Math.max(1, ascending.length);
        for (int i = 0; sharers > 1 && ascending[i] < left / sharers; i++) {
            left -= ascending[i];
            sharers--;
        }
        return left / sharers;
    }
}
