package io.tidemark.sim.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a source's coordinator has of its one group, which reads the first partition. */
public final class SourceGroup {
    public static final String NAME = "a";

    private final List<Commit> commits = new ArrayList<>();
    private boolean hasMember;

    /** An offset with the epoch of the record before it, or -1. */
    public record Commit(long offset, int epoch) {}

    public boolean hasMember() {
        return hasMember;
    }

    /** Empty while the group does not exist. */
    public Optional<Commit> committed() {
        return commits.isEmpty() ? Optional.empty() : Optional.of(commits.getLast());
    }

    /** In the order in which they were made. */
    List<Commit> commits() {
        return commits;
    }

    void setMember(boolean has) {
        hasMember = has;
    }
}
