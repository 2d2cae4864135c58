package io.tidemark.mirror.sync;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.source.SourceFailures;
import io.tidemark.model.mirror.AclCopy;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the {@link AclPlan}s of one link. A change needs two listings in a row that ask for it. Confined to the loop. */
final class AclSync {
    private static final Logger LOG = LoggerFactory.getLogger(AclSync.class);
    private static final int MAX_LOGGED = 20;

    private AclPlan proposed = AclPlan.NONE;
    private OptionalLong emptySinceNs = OptionalLong.empty();

    /** Completes with whether a change waits for its second listing. A failure of the source is reported, and ends only this part. */
    CompletableFuture<Boolean> run(Round round, TopicSurvey topics) {
        LocalAcls acls = round.environment().acls().orElse(null);
        boolean isOver = topics.copied().isEmpty() && !topics.switched().isEmpty();
        if (acls == null || !round.link().scope().copiesAcls() || isOver) {
            return CompletableFuture.completedFuture(skip(round, Optional.empty()));
        }
        return SourceFailures.recover(
                SourceAcls.read(round.source()).thenCompose(listing -> follow(round, topics, acls, listing)),
                failure -> {
                    emptySinceNs = OptionalLong.empty();
                    return skip(round, Optional.of("they are not copied: " + failure.getMessage()));
                });
    }

    private boolean skip(Round round, Optional<String> reason) {
        proposed = AclPlan.NONE;
        SortedMap<String, String> problems = new TreeMap<>();
        reason.ifPresent(text -> problems.put(WantedAcls.ALL, text));
        round.report(LinkProblems.Kind.ACL, problems);
        return false;
    }

    private CompletableFuture<Boolean> follow(Round round, TopicSurvey topics, LocalAcls acls, SourceAcls listing) {
        LocalAcls.Entries here = acls.entries().orElse(null);
        if (here == null) {
            return CompletableFuture.completedFuture(skip(round, Optional.of("this cluster's ACLs cannot be read")));
        }
        Optional<String> doubt = doubt(round, listing);
        if (doubt.isPresent()) {
            boolean hasCopies = here.links().containsValue(round.link().name());
            return CompletableFuture.completedFuture(skip(round, doubt.filter(text -> hasCopies)));
        }
        WantedAcls.Facts facts = new WantedAcls.Facts(round.link(), round.scope(), topics, here);
        AclPlan plan = AclPlan.of(WantedAcls.of(listing.bindings(), facts, acls::translate), facts);
        AclPlan earlier = proposed;
        proposed = plan;
        SortedMap<String, String> problems = new TreeMap<>(plan.problems());
        return InTurn.each(
                        plan.changes(round.link().name(), earlier),
                        1,
                        change -> round.mayChange() && !problems.containsKey(WantedAcls.ALL)
                                ? acls.change(change)
                                        .thenAcceptAsync(refusal -> onEnded(change, refusal, problems), round.loop())
                                : CompletableFuture.allOf())
                .thenApply(done -> {
                    round.report(LinkProblems.Kind.ACL, problems);
                    return !plan.isConfirmedBy(earlier);
                });
    }

    /** Why a listing without entries revokes nothing. A broker that has just started, or lost its authorizer, gives one. */
    private Optional<String> doubt(Round round, SourceAcls listing) {
        if (!listing.hasAuthorizer() || !listing.bindings().isEmpty()) {
            emptySinceNs = OptionalLong.empty();
            return listing.hasAuthorizer()
                    ? Optional.empty()
                    : Optional.of("the source has no authorizer any more; the ACLs that were copied stay");
        }
        emptySinceNs = OptionalLong.of(emptySinceNs.orElse(round.nowNs()));
        long patienceNs = round.environment().times().patience().toNanos();
        return round.nowNs() - emptySinceNs.getAsLong() < patienceNs
                ? Optional.of("the source lists none; if that lasts, those that were copied are deleted")
                : Optional.empty();
    }

    private static void onEnded(AclCopy change, Optional<String> refusal, SortedMap<String, String> problems) {
        refusal.ifPresentOrElse(
                reason -> problems.put(WantedAcls.ALL, "cannot change them here: " + reason),
                () -> LOG.info(
                        "link {} created {} ACLs and deleted {}; the first are {} and {}",
                        change.link(),
                        change.add().size(),
                        change.revoke().size(),
                        change.add().stream().limit(MAX_LOGGED).toList(),
                        change.revoke().stream().limit(MAX_LOGGED).toList()));
    }
}
