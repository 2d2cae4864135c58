package io.tidemark.server.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** One server that takes requests in order, and connections that each send the next request when they may. */
final class FairSharesTest {
    private static final long MS = 1_000_000;
    private static final long COST_NS = MS / 5;
    private static final ClientName LIGHT = new ClientName("light", "", "");

    private final FairShares shares = new FairShares();
    private final Queue<Request> due = new PriorityQueue<>(Comparator.comparingLong(Request::atNs));
    private final Map<String, Long> usedNs = new HashMap<>();
    private final List<Long> lightWaitsNs = new ArrayList<>();
    private long nowNs;
    private boolean alwaysSaturated;

    private record Request(ClientName client, long atNs, long pauseNs) {}

    private void flood(int connections, IntFunction<ClientName> names) {
        for (int i = 0; i < connections; i++) {
            due.add(new Request(names.apply(i), nowNs, 0));
        }
    }

    private void flood(int connections, String user) {
        flood(connections, i -> new ClientName(user, "", ""));
    }

    private void addLight(ClientName name) {
        due.add(new Request(name, nowNs, 10 * MS));
    }

    /** Figures are those of the last call. */
    private void run(int seconds) {
        usedNs.clear();
        lightWaitsNs.clear();
        for (long endNs = nowNs + seconds * 1_000 * MS; nowNs < endNs; ) {
            Request next = due.remove();
            long waitedNs = Math.max(0, nowNs - next.atNs());
            boolean isLight = next.pauseNs() > 0;
            long costNs = isLight ? COST_NS / 10 : COST_NS;
            nowNs = next.atNs() + waitedNs + costNs;
            long heldNs = shares.use(next.client(), costNs, alwaysSaturated || waitedNs >= MS, nowNs);
            usedNs.merge(next.client().user(), costNs, Long::sum);
            if (isLight) {
                lightWaitsNs.add(waitedNs + heldNs);
            }
            due.add(new Request(next.client(), nowNs + Math.max(heldNs, next.pauseNs()), next.pauseNs()));
        }
    }

    private double part(String user, int seconds) {
        return usedNs.get(user) / (seconds * 1e9);
    }

    private long lightP99Ns() {
        return lightWaitsNs.stream().sorted().toList().get(lightWaitsNs.size() * 99 / 100);
    }

    @Test
    void shouldNeverSlowAClientThatIsAlone() {
        flood(100, "heavy");

        run(10);

        assertThat(part("heavy", 10)).isGreaterThanOrEqualTo(1);
    }

    @Test
    void shouldNotSlowHeavyClientsForEachOther() {
        flood(70, "one");
        flood(30, "other");

        run(10);

        assertThat(part("one", 10) + part("other", 10)).isGreaterThan(0.999);
    }

    /** Without shares the light client would wait for a hundred requests, 20 ms. */
    @Test
    void shouldKeepALightClientFastAndTheServerBusy() {
        flood(100, "heavy");
        addLight(LIGHT);
        run(2);

        run(30);

        assertThat(lightP99Ns()).isLessThan(4 * MS);
        assertThat(part("heavy", 30)).isGreaterThan(0.8);
    }

    @Test
    void shouldTellClientIdsOfOneAddressApart() {
        flood(100, i -> new ClientName("ANONYMOUS", "10.0.0.1", "flood-" + i));
        addLight(new ClientName("ANONYMOUS", "10.0.0.1", "light"));
        run(2);

        run(30);

        assertThat(lightP99Ns()).isLessThan(4 * MS);
    }

    @Test
    void shouldGiveNothingForMoreConnectionsOrClientIds() {
        flood(90, i -> new ClientName("many", "", "id" + i));
        flood(5, "few");
        addLight(LIGHT);
        run(2);

        run(30);

        assertThat(part("few", 30)).isCloseTo(part("many", 30), withinPercentage(15));
    }

    @Test
    void shouldLeaveHeavyClientsAPartIfSlowingThemDoesNotHelp() {
        alwaysSaturated = true;
        flood(100, "heavy");
        addLight(LIGHT);
        run(5);

        run(10);

        assertThat(part("heavy", 10)).isCloseTo(FairShares.MIN_PART, withinPercentage(5));
    }

    @Test
    void shouldStopSlowingWhenTheLightClientHasGone() {
        alwaysSaturated = true;
        flood(100, "heavy");
        addLight(LIGHT);
        run(5);

        due.removeIf(request -> request.client().equals(LIGHT));
        run(4);
        run(1);

        assertThat(part("heavy", 1)).isGreaterThanOrEqualTo(1);
    }

    @Test
    void shouldCountClientsBeyondItsTableAsOne() {
        flood(5 * FairShares.MAX_CLIENTS, i -> new ClientName("heavy", "", "id" + i));
        addLight(LIGHT);

        run(10);

        assertThat(shares.clientCount()).isBetween(FairShares.MAX_CLIENTS, FairShares.MAX_CLIENTS + 1);
    }
}
