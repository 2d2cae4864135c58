package io.tidemark.sim.groups;

import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.Response;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.runtime.Cancellable;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimHost;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A broker's coordinator, for one request that has arrived: the checks see the request and the response. */
final class CheckedCoordinator implements GroupCoordinator {
    private final GroupCoordinator real;
    private final ProcessThreads server;
    private final GroupChecks checks;
    private final boolean isLate;

    /** @param isLate whether it is a heartbeat whose sender has since sent another */
    CheckedCoordinator(SimHost host, GroupChecks checks, boolean isLate) {
        this.real = host.running().broker().groups();
        this.server = Objects.requireNonNull(host.threads());
        this.checks = checks;
        this.isLate = isLate;
    }

    @Override
    public Cancellable submit(GroupRequest request, Consumer<Response> callback) {
        GroupRequest stamped = request instanceof CommitOffsets commit ? stamp(commit) : request;
        return real.submit(stamped, observe(stamped, callback));
    }

    /** As when the client closes its connection. */
    void cancelAfter(Duration timeout, Cancellable call) {
        var _ = server.schedule(timeout, call::cancel);
    }

    private CommitOffsets stamp(CommitOffsets request) {
        SortedMap<TopicPartition, Commit> offsets = new TreeMap<>(request.offsets());
        offsets.replaceAll((partition, commit) ->
                new Commit(commit.offset(), commit.leaderEpoch(), checks.nextStamp(), commit.topicId()));
        return new CommitOffsets(request.token(), request.group(), request.member(), request.epoch(), offsets);
    }

    @Override
    public void delete(String group, Consumer<Response> callback) {
        real.delete(group, observe(new DeleteGroups(0, new TreeSet<>(List.of(group))), callback));
    }

    private Consumer<Response> observe(GroupEvent.Request request, Consumer<Response> callback) {
        Exchange exchange = checks.arrived(request, isLate, server::isAlive);
        return response -> {
            checks.responded(exchange, response);
            callback.accept(response);
        };
    }

    @Override
    public long newToken() {
        return real.newToken();
    }

    @Override
    public void find(String group, Consumer<Response> callback) {
        real.find(group, callback);
    }

    @Override
    public void endTransaction(int partition, TxnMarker marker, Consumer<Response> callback) {
        real.endTransaction(partition, marker, callback);
    }

    @Override
    public void list(Consumer<Response> callback) {
        real.list(callback);
    }

    @Override
    public void pattern(String group, String memberId, Consumer<ResolvedPattern> callback) {
        real.pattern(group, memberId, callback);
    }

    @Override
    public void patterns(String group, Consumer<List<ResolvedPattern>> callback) {
        real.patterns(group, callback);
    }

    @Override
    public void survey(Consumer<SortedMap<String, Summary>> callback) {
        real.survey(callback);
    }
}
