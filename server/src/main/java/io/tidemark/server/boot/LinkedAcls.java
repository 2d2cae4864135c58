package io.tidemark.server.boot;

import io.tidemark.coordination.broker.AclStore;
import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.mirror.sync.LocalAcls;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.mirror.AclCopy;
import io.tidemark.server.api.LinkAudit;
import io.tidemark.server.kafka.admin.AclBindings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Binds the links to the cluster's ACLs. A source's bindings mean what those of a CreateAcls request do. */
record LinkedAcls(AclStore store, Supplier<AclPolicy> policy, LinkAudit audit) implements LocalAcls {
    @Override
    public Optional<Entries> entries() {
        AclPolicy now = policy.get();
        return store.content()
                .map(stored -> new Entries(
                        stored.readable(), stored.links(), now.isEnforced(), now.allowsEveryoneIfNoAclFound()));
    }

    @Override
    public Acl translate(Creation binding) {
        return AclBindings.translate(binding);
    }

    @Override
    public CompletableFuture<Optional<String>> change(AclCopy change) {
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        store.copy(change, outcome -> {
            audit.onAcls(change, outcome);
            refusal.complete(
                    outcome instanceof AclStore.Outcome.Refused refused
                            ? Optional.of(refused.message())
                            : Optional.empty());
        });
        return refusal;
    }
}
