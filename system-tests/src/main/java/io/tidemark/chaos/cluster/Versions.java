package io.tidemark.chaos.cluster;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;

/** Decides which of two distributions a broker's next process runs. Thread-safe. */
final class Versions {
    private final int brokers;
    private final Set<Integer> onSecond = new HashSet<>();
    private final Set<Integer> started = new HashSet<>();

    Versions(int brokers) {
        this.brokers = brokers;
        IntStream.rangeClosed(1, brokers).filter(Versions::beginsOnSecond).forEach(onSecond::add);
    }

    static boolean beginsOnSecond(int broker) {
        return broker % 2 == 0;
    }

    /** Called once for each start. A restart changes the broker's version, unless no other broker has the one that it leaves. */
    synchronized boolean startsOnSecond(int broker) {
        boolean isRestart = !started.add(broker);
        int alike = onSecond.contains(broker) ? onSecond.size() : brokers - onSecond.size();
        if (isRestart && alike > 1 && !onSecond.remove(broker)) {
            onSecond.add(broker);
        }
        return onSecond.contains(broker);
    }
}
