package io.tidemark.sim.quota;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the clients of one quota owe, by the rules of docs/quotas.md. Costs and debts are nanoseconds of the quota. */
final class Ledger {
    private static final double BURST_NS = 1e9;
    private static final double MAX_DEBT_NS = 300e9;
    private static final int MAX_STRETCH = 32;

    /** By the power of four below the cost. None is 0. */
    private final SortedMap<Long, Double> debtsNs = new TreeMap<>();

    private double creditNs = BURST_NS;
    private long paidAtNs;

    Ledger(long nowNs) {
        paidAtNs = nowNs;
    }

    /** The whole debt. */
    double debtNs(long nowNs) {
        double incomeNs = (double) (nowNs - paidAtNs);
        paidAtNs = nowNs;
        while (!debtsNs.isEmpty() && incomeNs > 0) {
            double leastNs = Collections.min(debtsNs.values());
            double eachNs = Math.min(leastNs, incomeNs / debtsNs.size());
            incomeNs = eachNs < leastNs ? 0 : incomeNs - eachNs * debtsNs.size();
            debtsNs.replaceAll((size, debtNs) -> debtNs - eachNs);
            debtsNs.values().removeIf(debtNs -> debtNs <= 0);
        }
        creditNs = Math.min(BURST_NS, creditNs + incomeNs);
        return timeToPayNs(Double.POSITIVE_INFINITY);
    }

    /** Returns how long the request's connection must wait, if waits had no limit. */
    double charge(double costNs, long nowNs) {
        double beforeNs = debtNs(nowNs);
        double owedNs = Math.min(MAX_DEBT_NS, costNs - creditNs);
        creditNs = Math.max(0, creditNs - costNs);
        if (owedNs <= 0) {
            return 0;
        }
        long size = 1 << 10;
        while (4.0 * size <= costNs && size < 1L << 34) {
            size *= 4;
        }
        debtsNs.merge(size, owedNs, Double::sum);
        double afterNs = Math.min(MAX_DEBT_NS, beforeNs + owedNs);
        debtsNs.replaceAll((_, debtNs) -> debtNs * afterNs / (beforeNs + owedNs));
        double stretch = Math.min(MAX_STRETCH, MAX_DEBT_NS / (MAX_DEBT_NS - afterNs));
        return Math.min(afterNs, stretch * timeToPayNs(debtsNs.getOrDefault(size, 0.0)));
    }

    private double timeToPayNs(double ownNs) {
        return debtsNs.values().stream()
                .mapToDouble(debtNs -> Math.min(debtNs, ownNs))
                .sum();
    }
}
