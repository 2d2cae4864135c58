package io.tidemark.server.share;

import io.tidemark.server.api.SharePort;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/** The members whose share sessions last fetched on each connection. Thread-safe. */
final class SessionConnections {
    private final IdentityHashMap<Object, List<SharePort.Member>> members = new IdentityHashMap<>();

    synchronized void add(SharePort.Member member) {
        members.computeIfAbsent(member.connection(), connection -> new ArrayList<>(1))
                .add(member);
    }

    synchronized void remove(SharePort.Member member) {
        members.computeIfPresent(member.connection(), (connection, all) -> {
            all.remove(member);
            return all.isEmpty() ? null : all;
        });
    }

    synchronized List<SharePort.Member> on(Object connection) {
        return List.copyOf(members.getOrDefault(connection, List.of()));
    }
}
