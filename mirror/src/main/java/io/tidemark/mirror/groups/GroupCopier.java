package io.tidemark.mirror.groups;

import io.tidemark.model.internal.GroupCopy.Waiting;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MoveOutcome;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.EventLoops;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Copies and moves the groups that one broker coordinates, for all links. Thread-safe. It has no thread until there is a link. */
public final class GroupCopier implements AutoCloseable {
    public static final String LOOP = "tidemark-mirror-groups";

    private final GroupEnvironment environment;

    // Confined to the loop.
    private final SortedMap<String, Parts> links = new TreeMap<>();
    private boolean isAsking;

    // Guarded by this.
    private EventLoops.@Nullable Loop loop;
    private boolean isClosed;

    /** @param isForced to move whatever the source says, with the offsets that can be had */
    public record Order(String link, String group, boolean isForced, boolean isDryRun) {}

    private record Parts(GroupLink link, Pulls pulls, Moves moves) {}

    public GroupCopier(GroupEnvironment environment) {
        this.environment = environment;
    }

    /** The links may have changed. */
    public void onLinks() {
        if (!environment.local().links().isEmpty()) {
            var _ = loop();
        }
    }

    /** For a group that this broker coordinates. The callback runs once, on any thread, unless the broker stops. */
    public void move(Order order, Consumer<MoveOutcome> callback) {
        loop().ifPresent(open -> open.execute(() -> {
            followLinks(open);
            Parts parts = links.get(order.link());
            if (parts == null) {
                callback.accept(MoveOutcome.refused("the link does not exist"));
            } else {
                new OrderedMove(parts.link(), order, callback).start();
            }
        }));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        EventLoops.Loop open = loop;
        if (open != null) {
            open.execute(() -> {
                links.values().forEach(parts -> parts.link().close());
                open.close();
            });
        }
    }

    private synchronized Optional<EventLoop> loop() {
        if (loop == null && !isClosed) {
            EventLoops.Loop opened = environment.loops().open(LOOP);
            loop = opened;
            opened.execute(() -> tick(opened));
            opened.scheduleEvery(environment.settings().times().tick(), () -> tick(opened));
        }
        return Optional.ofNullable(loop);
    }

    private void tick(EventLoop open) {
        followLinks(open);
        links.values().forEach(parts -> parts.pulls().tick());
        if (!links.isEmpty() && !isAsking) {
            isAsking = true;
            environment.local().waiting(waiting -> open.execute(() -> onWaiting(waiting)));
        }
    }

    private void onWaiting(List<Waiting> waiting) {
        isAsking = false;
        links.forEach((name, parts) -> parts.moves()
                .onWaiting(waiting.stream()
                        .filter(each -> each.link().equals(name))
                        .toList()));
    }

    private void followLinks(EventLoop open) {
        SortedMap<String, MirrorLink> now = environment.local().links();
        links.entrySet().removeIf(each -> {
            MirrorLink link = now.get(each.getKey());
            boolean isOver = link == null || !each.getValue().link().serves(link);
            if (isOver) {
                each.getValue().link().close();
            }
            return isOver;
        });
        now.forEach((name, link) -> links.computeIfAbsent(name, first -> {
            GroupLink shared = new GroupLink(environment, open, link);
            Pulls pulls = new Pulls(shared);
            return new Parts(shared, pulls, new Moves(shared, pulls::isSourceGone));
        }));
    }
}
