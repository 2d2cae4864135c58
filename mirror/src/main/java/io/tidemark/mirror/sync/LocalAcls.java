package io.tidemark.mirror.sync;

import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.model.Acl;
import io.tidemark.model.mirror.AclCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** This cluster's ACLs. Thread-safe. */
public interface LocalAcls {
    /**
     * @param links for each entry that a link has added, the link's name
     * @param allowsEveryone whether a resource is open until it has an entry
     */
    record Entries(List<Acl> all, Map<Acl, String> links, boolean isEnforced, boolean allowsEveryone) {}

    /** Empty until they are read, and while their node is damaged. */
    Optional<Entries> entries();

    /** @throws IllegalArgumentException if the binding has no counterpart here */
    Acl translate(Creation binding);

    /** Completes on any thread, with the reason if it was refused. */
    CompletableFuture<Optional<String>> change(AclCopy change);
}
