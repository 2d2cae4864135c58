package io.tidemark.mirror.sync;

import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.model.Acl;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.stream.Stream;

/** The resources that an ACL is about: one name, or all that begin with a text. The wildcard is the empty prefix. */
record Names(String text, boolean isPrefix) {
    static final int LITERAL = 3;
    static final int PREFIXED = 4;

    static Names literal(String name) {
        return new Names(name, false);
    }

    /** Empty for a binding that is malformed. */
    static Optional<Names> of(Creation binding) {
        String name = binding.resourceName();
        int pattern = binding.resourcePatternType();
        if (name.isEmpty() || (pattern != LITERAL && pattern != PREFIXED)) {
            return Optional.empty();
        }
        return Optional.of(
                pattern == LITERAL && name.equals(Acl.ANY)
                        ? new Names("", true)
                        : new Names(name, pattern == PREFIXED));
    }

    static Names of(Acl acl) {
        String name = acl.access().name();
        return acl.isPrefix() ? new Names(name.substring(0, name.length() - 1), true) : literal(name);
    }

    boolean isWildcard() {
        return text.isEmpty();
    }

    boolean includes(Names other) {
        return isPrefix ? other.text.startsWith(text) : equals(other);
    }

    /** Those of the names that it includes. */
    Stream<String> among(NavigableSet<String> names) {
        return Stream.iterate(names.ceiling(text), name -> name != null && includes(literal(name)), names::higher);
    }

    boolean includesAny(NavigableSet<String> names) {
        return among(names).findFirst().isPresent();
    }

    /** The binding for these resources and that principal. */
    Creation bind(Creation binding, String principal) {
        return new Creation(
                binding.resourceType(),
                isWildcard() ? Acl.ANY : text,
                isPrefix && !isWildcard() ? PREFIXED : LITERAL,
                principal,
                binding.host(),
                binding.operation(),
                binding.permissionType());
    }
}
