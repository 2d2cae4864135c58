package io.tidemark.server.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.CreateAclsMessages;
import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.kafka.wire.messages.CreateAclsMessages.CreationResult;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages.Filter;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages.FilterResult;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages.MatchingAcl;
import io.tidemark.kafka.wire.messages.DescribeAclsMessages;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.AclApi;
import io.tidemark.server.kafka.common.AdminErrors;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * DescribeAcls, CreateAcls and DeleteAcls. The valid parts of a request are stored in one write, except that nothing is allowed by a request
 * with a denial that cannot be stored. kafka-acls sends all entries of a resource in one request.
 */
final class AclRequests {
    private AclRequests() {}

    static CompletableFuture<DescribeAclsMessages.Response> describe(
            DescribeAclsMessages.Request request, AdminJob job) {
        try {
            List<Creation> bindings =
                    enforced(job.ask(
                                    ResourceType.CLUSTER,
                                    (api, caller) -> api.acls().describe(caller)))
                            .stream()
                            .map(AclBindings::toBinding)
                            .toList();
            Predicate<Creation> matcher = AclBindings.matcher(new Filter(
                    request.resourceTypeFilter(),
                    request.resourceNameFilter(),
                    request.patternTypeFilter(),
                    request.principalFilter(),
                    request.hostFilter(),
                    request.operation(),
                    request.permissionType()));
            List<DescribeAclsMessages.Resource> resources = Duplicates.group(
                            bindings.stream().filter(matcher).toList(),
                            each -> each.resourceType() + " " + each.resourcePatternType() + " " + each.resourceName())
                    .stream()
                    .map(AclRequests::resource)
                    .toList();
            return completedFuture(new DescribeAclsMessages.Response(KafkaError.NONE, null, resources));
        } catch (Refusal e) {
            return completedFuture(
                    new DescribeAclsMessages.Response(job.noted(e).error(), e.getMessage(), List.of()));
        }
    }

    static CompletableFuture<CreateAclsMessages.Response> create(CreateAclsMessages.Request request, AdminJob job) {
        Optional<String> refusedDenial = refusedDenial(request.creations());
        return change(
                        request.creations(),
                        job,
                        present -> creation -> List.of(toAcl(creation, refusedDenial)),
                        acls -> new AclChange(acls, List.of()),
                        (acls, effect) -> new CreationResult(KafkaError.NONE, null),
                        refusal -> new CreationResult(refusal.error(), refusal.getMessage()))
                .thenApply(CreateAclsMessages.Response::new);
    }

    /** Why the first entry that does not allow is refused, if one is. */
    private static Optional<String> refusedDenial(List<Creation> creations) {
        for (Creation creation : creations) {
            try {
                if (!AclBindings.allows(creation)) {
                    AclBindings.toAcl(creation);
                }
            } catch (Refusal e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
        return Optional.empty();
    }

    private static Acl toAcl(Creation creation, Optional<String> refusedDenial) {
        Acl acl = AclBindings.toAcl(creation);
        if (AclBindings.allows(creation) && refusedDenial.isPresent()) {
            throw new Refusal(
                    KafkaError.INVALID_REQUEST,
                    "not stored, because a DENY of the same request is refused: " + refusedDenial.get());
        }
        return acl;
    }

    static CompletableFuture<DeleteAclsMessages.Response> delete(DeleteAclsMessages.Request request, AdminJob job) {
        return change(
                        request.filters(),
                        job,
                        present -> new AclSearch(present)::matching,
                        acls -> new AclChange(List.of(), acls),
                        (acls, deleted) -> new FilterResult(
                                KafkaError.NONE,
                                null,
                                acls.stream()
                                        .filter(deleted::contains)
                                        .map(AclRequests::deleted)
                                        .toList()),
                        refusal -> new FilterResult(refusal.error(), refusal.getMessage(), List.of()))
                .thenApply(DeleteAclsMessages.Response::new);
    }

    /**
     * @param select given the present ACLs, finds those that one part of the request stands for
     * @param succeeded given a part's ACLs and all that the write deleted
     */
    private static <T, V> CompletableFuture<List<V>> change(
            List<T> parts,
            AdminJob job,
            Function<List<Acl>, Function<T, List<Acl>>> select,
            Function<List<Acl>, AclChange> toChange,
            BiFunction<List<Acl>, Set<Acl>, V> succeeded,
            Function<Refusal, V> failed) {
        List<CompletableFuture<List<Acl>>> selections;
        Set<Acl> selected = new LinkedHashSet<>();
        try {
            Function<T, List<Acl>> selector = select.apply(enforced(
                    job.ask(ResourceType.CLUSTER, (api, caller) -> api.acls().describeToAlter(caller))));
            selections = parts.stream()
                    .map(part -> completedFuture(part).thenApply(each -> {
                        List<Acl> acls = selector.apply(each);
                        selected.addAll(acls);
                        return acls;
                    }))
                    .toList();
        } catch (Refusal e) {
            return completedFuture(Collections.nCopies(parts.size(), failed.apply(job.noted(e))));
        }
        CompletableFuture<Set<Acl>> deleted = store(List.copyOf(selected), toChange, job);
        return job.each(
                selections,
                selection -> selection.thenCompose(acls -> deleted.thenApply(gone -> succeeded.apply(acls, gone))),
                (selection, refusal) -> failed.apply(refusal));
    }

    /** Completes with the ACLs that were deleted. */
    private static CompletableFuture<Set<Acl>> store(
            List<Acl> acls, Function<List<Acl>, AclChange> toChange, AdminJob job) {
        if (acls.isEmpty()) {
            return completedFuture(Set.of());
        }
        if (acls.size() > AclChange.MAX_ACLS) {
            return CompletableFuture.failedFuture(
                    new Refusal(KafkaError.POLICY_VIOLATION, "a cluster has at most " + AclChange.MAX_ACLS + " ACLs"));
        }
        AclChange change = toChange.apply(acls);
        // The store takes one change at a time, and none while it reconnects to ZooKeeper.
        return job.repeat(
                        () -> attempt(change, job),
                        altered -> altered.error() != ErrorCode.THROTTLED
                                && altered.error() != ErrorCode.BROKER_NOT_AVAILABLE,
                        job.timeLeft())
                .thenApply(altered -> {
                    if (altered.error() != ErrorCode.NONE) {
                        throw new Refusal(AdminErrors.ofCluster(altered.error()), altered.message());
                    }
                    return new HashSet<>(altered.effect().delete());
                });
    }

    private static CompletableFuture<AclApi.Altered> attempt(AclChange change, AdminJob job) {
        return completedFuture(change)
                .thenCompose(_ -> job.ask(ResourceType.CLUSTER, (api, caller) -> {
                    CompletableFuture<AclApi.Altered> altered = new CompletableFuture<>();
                    api.acls().alter(caller, change, false, altered::complete);
                    return altered;
                }));
    }

    private static List<Acl> enforced(AclPolicy policy) {
        if (!policy.isEnforced()) {
            throw new Refusal(
                    KafkaError.SECURITY_DISABLED,
                    "ACLs are not enforced: acl.enable is false. Use \"tidemark acl\" to prepare them");
        }
        return policy.acls();
    }

    private static DescribeAclsMessages.Resource resource(List<Creation> bindings) {
        Creation first = bindings.getFirst();
        return new DescribeAclsMessages.Resource(
                first.resourceType(),
                first.resourceName(),
                first.resourcePatternType(),
                bindings.stream()
                        .map(each -> new DescribeAclsMessages.Acl(
                                each.principal(), each.host(), each.operation(), each.permissionType()))
                        .toList());
    }

    private static MatchingAcl deleted(Acl acl) {
        Creation binding = AclBindings.toBinding(acl);
        return new MatchingAcl(
                KafkaError.NONE,
                null,
                binding.resourceType(),
                binding.resourceName(),
                binding.resourcePatternType(),
                binding.principal(),
                binding.host(),
                binding.operation(),
                binding.permissionType());
    }
}
