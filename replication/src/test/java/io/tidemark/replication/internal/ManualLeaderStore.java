package io.tidemark.replication.internal;

import io.tidemark.model.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A store of leaders that responds when a test says so, to the oldest request first. */
public final class ManualLeaderStore implements LeadershipChecks.Store {
    private final List<Request> requests = new ArrayList<>();

    private record Request(List<PartitionState> led, Consumer<List<PartitionState>> confirmed) {}

    @Override
    public void confirm(List<PartitionState> led, Consumer<List<PartitionState>> confirmed) {
        requests.add(new Request(led, confirmed));
    }

    /** Responds with only these. */
    public void confirm(PartitionState... current) {
        requests.removeFirst().confirmed.accept(List.of(current));
    }

    public void confirmAll() {
        Request request = requests.removeFirst();
        request.confirmed.accept(request.led);
    }

    public List<List<PartitionState>> outstanding() {
        return requests.stream().map(Request::led).toList();
    }
}
