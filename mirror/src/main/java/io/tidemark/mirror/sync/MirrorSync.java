package io.tidemark.mirror.sync;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.LinkProblems.Kind;
import io.tidemark.mirror.LinkScope;
import io.tidemark.model.Acl;
import io.tidemark.model.mirror.AclCopy;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.EventLoops;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link LinkSync} for each link that is not paused. The controller's broker copies topics, settings and ACLs; every broker watches
 * the promoted partitions that it leads. Thread-safe. It has no thread until there is a link.
 */
public final class MirrorSync implements AutoCloseable {
    /** The name of its loop. */
    public static final String LOOP = "tidemark-mirror-sync";

    private static final Logger LOG = LoggerFactory.getLogger(MirrorSync.class);

    private final SyncEnvironment environment;

    // Confined to the loop.
    private final SortedMap<String, LinkSync> running = new TreeMap<>();
    private SortedMap<String, MirrorLink> known = new TreeMap<>();
    private boolean wasController;
    private boolean isReleasing;

    // Guarded by this.
    private EventLoops.@Nullable Loop loop;
    private boolean isClosed;

    public MirrorSync(SyncEnvironment environment) {
        this.environment = environment;
    }

    public Optional<LocalAcls> acls() {
        return environment.acls();
    }

    /** The links, the topics or the controller may have changed. */
    public void onPush() {
        if (hasLoop()
                || !environment.cluster().links().isEmpty()
                || !copiedAcls().isEmpty()) {
            loop().ifPresent(open -> open.execute(() -> follow(open)));
        }
    }

    /**
     * Copies a link's topics, settings and ACLs without waiting for its next round. Completes on the loop, with the reason if that has to be
     * repeated. What cannot be copied is only among the link's problems.
     *
     * @param topics the mirrors that the source must have described
     */
    public CompletableFuture<Optional<String>> copyNow(String link, Collection<String> topics) {
        CompletableFuture<Optional<String>> outcome = new CompletableFuture<>();
        loop().ifPresentOrElse(
                        open -> open.execute(() -> {
                            LinkSync sync = running.get(link);
                            if (sync == null) {
                                outcome.complete(Optional.of("the link is paused, or not known to this broker"));
                            } else {
                                sync.copyNow(topics, outcome);
                            }
                        }),
                        () -> outcome.complete(Optional.of("the broker is stopping")));
        return outcome;
    }

    /** Empty once this is closed. */
    private synchronized Optional<EventLoop> loop() {
        if (loop == null && !isClosed) {
            loop = environment.loops().open(LOOP);
        }
        return isClosed ? Optional.empty() : Optional.ofNullable(loop);
    }

    private synchronized boolean hasLoop() {
        return loop != null;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        EventLoops.Loop open = loop;
        if (open != null) {
            open.execute(() -> {
                running.values().forEach(LinkSync::close);
                open.close();
            });
        }
    }

    private void follow(EventLoop open) {
        boolean isController = environment.cluster().isController();
        SortedMap<String, MirrorLink> links = environment.cluster().links();
        for (String name : List.copyOf(running.keySet())) {
            if (Objects.requireNonNull(running.get(name)).isOutdated()) {
                restart(open, name, links.get(name), isController);
            }
        }
        if (isController == wasController && links.equals(known)) {
            return;
        }
        SortedSet<String> names = new TreeSet<>(known.keySet());
        names.addAll(links.keySet());
        names.stream()
                .filter(name -> isController != wasController || !Objects.equals(links.get(name), known.get(name)))
                .forEach(name -> restart(open, name, links.get(name), isController));
        known = links;
        wasController = isController;
        release(open);
    }

    private void restart(EventLoop open, String name, @Nullable MirrorLink link, boolean isController) {
        Optional.ofNullable(running.remove(name)).ifPresent(LinkSync::close);
        LinkProblems problems = environment.problems();
        problems.clear(name, Kind.SOURCE, Kind.TOPIC, Kind.SETTING, Kind.RETENTION, Kind.ACL, Kind.PROMOTED_TOPIC);
        if (link == null || link.isPaused()) {
            return;
        }
        LinkScope scope;
        try {
            scope = LinkScope.of(link.scope());
        } catch (IllegalArgumentException e) {
            SortedMap<String, String> problem = new TreeMap<>();
            problem.put("the link's patterns", String.valueOf(e.getMessage()));
            problems.replace(name, Kind.SOURCE, problem);
            return;
        }
        LinkSync sync = new LinkSync(environment, open, link, scope, isController);
        running.put(name, sync);
        sync.start();
    }

    private Map<Acl, String> copiedAcls() {
        return environment
                .acls()
                .flatMap(LocalAcls::entries)
                .map(LocalAcls.Entries::links)
                .orElse(Collections.emptyMap());
    }

    /** Leaves the ACLs of a link that is gone, or copies none any more, to the operator: a later link of its name must not revoke them. */
    private void release(EventLoop open) {
        if (isReleasing || !environment.cluster().isController()) {
            return;
        }
        Map<Acl, String> copied = copiedAcls();
        SortedMap<String, MirrorLink> links = environment.cluster().links();
        copied.values().stream()
                .filter(name -> Optional.ofNullable(links.get(name))
                        .filter(link -> link.scope().copiesAcls())
                        .isEmpty())
                .findFirst()
                .ifPresent(name -> release(open, name, copied));
    }

    private void release(EventLoop open, String link, Map<Acl, String> copied) {
        List<Acl> acls = copied.keySet().stream()
                .filter(acl -> link.equals(copied.get(acl)))
                .limit(AclPlan.MAX_CHANGE)
                .toList();
        isReleasing = true;
        var _ = environment
                .acls()
                .orElseThrow()
                .change(new AclCopy(link, List.of(), List.of(), acls))
                .thenAccept(refusal -> {
                    refusal.ifPresent(
                            reason -> LOG.warn("cannot release the ACLs of link {}, retrying: {}", link, reason));
                    open.schedule(refusal.isPresent() ? environment.times().sync() : Duration.ZERO, () -> {
                        isReleasing = false;
                        release(open);
                    });
                });
    }
}
