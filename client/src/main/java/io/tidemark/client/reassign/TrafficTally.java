package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import io.tidemark.client.reassign.internal.Rate;
import io.tidemark.client.reassign.internal.Traffic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/** Each broker's traffic in one direction, after the moves of a draft. */
final class TrafficTally {
    private final Traffic traffic;
    private final Map<Integer, Rate> rates;
    private final Rate hot;
    private final Rate even;

    TrafficTally(Traffic traffic) {
        this.traffic = traffic;
        this.rates = new HashMap<>(traffic.brokers());
        this.hot = traffic.hot();
        this.even = traffic.even();
    }

    Rate of(Entry entry) {
        return traffic.partitions().apply(entry.partition);
    }

    Rate of(Load load) {
        return rates.getOrDefault(load.broker, Rate.ZERO);
    }

    Comparator<Load> quietestFirst() {
        return Comparator.comparingDouble(load -> of(load).daily());
    }

    boolean isEvenWith(Load load, Rate more) {
        return of(load).plus(more).isWithin(even);
    }

    /** The rate as a multiple of the mean of a broker whose traffic comes from so many partitions. */
    double weight(Rate rate, Load load, int partitions) {
        return rate.daily() * partitions / Math.max(1, of(load).daily());
    }

    /** Whether giving one rate and taking another back narrows the gap by both means. */
    boolean helps(Rate given, Rate taken, Load from, Load to) {
        Rate gap = of(from).minus(of(to));
        return ReplicaBalance.narrows(gap.recent(), given.recent(), taken.recent())
                && ReplicaBalance.narrows(gap.daily(), given.daily(), taken.daily());
    }

    /** Whether so much more would give another step a reason to move it away again. */
    boolean heats(Rate more, Load to) {
        return more.daily() > 0 && of(to).plus(more).daily() > hot.daily();
    }

    void move(Rate rate, Load from, Load to) {
        rates.put(from.broker, of(from).minus(rate));
        rates.put(to.broker, of(to).plus(rate));
    }
}
