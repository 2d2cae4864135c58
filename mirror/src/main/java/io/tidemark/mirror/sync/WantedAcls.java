package io.tidemark.mirror.sync;

import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.mirror.LinkScope;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.text.internal.Escapes;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The entries that a source's ACLs become here. Pure.
 *
 * <p>A prefix or the wildcard stays one only if every name that it includes is the link's. Otherwise it is narrowed to the link's topics or
 * groups, so that it neither opens nor closes those of others. A denial is also copied wherever an allowance is. Transactional ids have no
 * scope: a link that copies only some topics takes the allowances of the principals that it allows something on one.
 */
public final class WantedAcls {
    /** The subject of a problem with all of them. */
    static final String ALL = "all ACLs";

    // Kafka's ids.
    private static final int TOPIC = 2;
    private static final int GROUP = 3;
    private static final int TRANSACTIONAL_ID = 5;
    private static final int WRITE = 4;
    private static final int ALLOW = 3;

    private static final String USER = Acl.USER + ":";
    private static final String EVERYONE = USER + Acl.ANY;
    private static final int MAX_SHOWN = 120;

    private final Facts facts;
    private final Function<Creation, Acl> translate;
    private final Set<Acl> present;
    private final NameSet plainGroups = new NameSet();
    private final Map<Integer, NameSet> allowed = new TreeMap<>();
    private final Set<String> topicUsers = new HashSet<>();
    private final Set<Acl> entries = new LinkedHashSet<>();
    private final SortedMap<String, String> problems = new TreeMap<>();
    private final Map<Difference, SortedSet<String>> differences = new EnumMap<>(Difference.class);
    private boolean hasOnlyPlainGroups = true;
    private boolean lacksDenial;
    private int budget = AclChange.MAX_ACLS;

    /** What decides, apart from the source's ACLs. */
    public record Facts(MirrorLink link, LinkScope scope, TopicSurvey topics, LocalAcls.Entries here) {
        boolean isCopied(Acl acl) {
            return link.name().equals(here.links().get(acl));
        }
    }

    /** Why an ACL is, by design, not here as it is at the source. */
    public enum Difference {
        /** It is about the cluster, or about a kind of resource that no call here uses. */
        OTHER_RESOURCE,
        /** It is what a promotion fences the source with. */
        FENCE,
        NARROWED
    }

    private WantedAcls(Facts facts, Function<Creation, Acl> translate) {
        this.facts = facts;
        this.translate = translate;
        this.present = new HashSet<>(facts.here().all());
        for (String regex : facts.link().scope().groups()) {
            Optional<Names> plain = plain(regex);
            plain.ifPresent(plainGroups::add);
            hasOnlyPlainGroups &= plain.isPresent();
        }
    }

    /** @param translate as {@link LocalAcls#translate} */
    public static WantedAcls of(List<Creation> bindings, Facts facts, Function<Creation, Acl> translate) {
        WantedAcls wanted = new WantedAcls(facts, translate);
        bindings.stream()
                .sorted(Comparator.comparing((Creation each) -> !allows(each))
                        .thenComparing(each -> each.resourceType() != TOPIC))
                .takeWhile(each -> !wanted.isTooMany())
                .forEachOrdered(wanted::onBinding);
        if (wanted.isTooMany()) {
            wanted.problems.put(ALL, "they would become more than " + AclChange.MAX_ACLS + " here, so none is changed");
        }
        return wanted;
    }

    /** Names that a pattern matches, if it is a name, or one followed by {@code .*}. */
    private static Optional<Names> plain(String regex) {
        boolean isPrefix = regex.endsWith(".*") && !regex.endsWith("\\.*");
        String text = (isPrefix ? regex.substring(0, regex.length() - 2) : regex).replace("\\.", ".");
        return !regex.isEmpty() && text.matches("[\\w.-]*") ? Optional.of(new Names(text, isPrefix)) : Optional.empty();
    }

    private static boolean allows(Creation binding) {
        return binding.permissionType() == ALLOW;
    }

    private void onBinding(Creation binding) {
        int type = binding.resourceType();
        Optional<Names> names = Names.of(binding);
        if (type != TOPIC && type != GROUP && type != TRANSACTIONAL_ID) {
            note(Difference.OTHER_RESOURCE, binding);
        } else if (names.isEmpty()) {
            reject(binding, "its resource is neither a name nor a prefix");
        } else if (isFence(binding, names.get())) {
            note(Difference.FENCE, binding);
        } else {
            place(binding, names.get());
        }
    }

    private boolean isFence(Creation binding, Names names) {
        return !allows(binding)
                && binding.resourceType() == TOPIC
                && binding.operation() == WRITE
                && binding.principal().equals(EVERYONE)
                && binding.host().equals(Acl.ANY)
                && !names.isPrefix()
                && (names.includesAny(facts.topics().copied())
                        || names.includesAny(facts.topics().switched()));
    }

    private void place(Creation binding, Names names) {
        NameSet allowedOfType = allowed.computeIfAbsent(binding.resourceType(), first -> new NameSet());
        Set<Names> places = new LinkedHashSet<>(
                switch (binding.resourceType()) {
                    case TOPIC -> ofTopics(binding, names);
                    case GROUP -> ofGroups(binding, names);
                    default -> ofTransactionalIds(binding, names);
                });
        if (!places.isEmpty() && !places.contains(names)) {
            note(Difference.NARROWED, binding);
        }
        if (allows(binding)) {
            places.forEach(allowedOfType::add);
            if (binding.resourceType() == TOPIC && !places.isEmpty()) {
                topicUsers.add(binding.principal());
            }
        } else if (!places.contains(names)) {
            places.addAll(allowedOfType.intersect(names));
        }
        budget -= places.size();
        places.forEach(place -> add(binding, place));
    }

    private List<Names> ofTopics(Creation binding, Names names) {
        TopicSurvey topics = facts.topics();
        boolean isWhole;
        if (names.includesAny(topics.switched())) {
            isWhole = translated(binding, names).filter(facts::isCopied).isPresent();
        } else {
            isWhole = (names.isPrefix()
                            ? facts.scope().hasTopicsFrom(names.text())
                            : facts.scope().hasTopic(names.text()))
                    && !names.includesAny(topics.foreign())
                    && !names.includesAny(topics.outOfScope());
        }
        return isWhole
                ? List.of(names)
                : names.among(topics.copied()).map(Names::literal).toList();
    }

    private List<Names> ofGroups(Creation binding, Names names) {
        if (!names.isPrefix()) {
            return facts.scope().hasGroup(names.text()) ? List.of(names) : List.of();
        }
        boolean isWhole = facts.scope().hasGroupsFrom(names.text());
        if (!isWhole && !hasOnlyPlainGroups && allows(binding) && usesTopics(binding)) {
            reject(binding, "it includes groups outside the link; create ACLs for the link's groups here");
        }
        return isWhole ? unlessClosingAll(binding, names) : plainGroups.intersect(names);
    }

    private List<Names> ofTransactionalIds(Creation binding, Names names) {
        return facts.scope().hasTopicsFrom("") || (allows(binding) && usesTopics(binding))
                ? unlessClosingAll(binding, names)
                : List.of();
    }

    private boolean usesTopics(Creation binding) {
        return topicUsers.contains(binding.principal())
                || topicUsers.contains(EVERYONE)
                || (binding.principal().equals(EVERYONE) && !topicUsers.isEmpty());
    }

    /** Where resources are open until their first ACL, a new wildcard would lock out the clients of this cluster's other topics. */
    private List<Names> unlessClosingAll(Creation binding, Names names) {
        if (!names.isWildcard()
                || !facts.here().allowsEveryone()
                || facts.topics().foreign().isEmpty()
                || translated(binding, names).filter(present::contains).isPresent()) {
            return List.of(names);
        }
        problems.put(
                inWords(binding),
                "it would lock out every client that relies on allow.everyone.if.no.acl.found; create it here if that is meant");
        return List.of();
    }

    /** What the source says about a switched topic now is about retiring its own copy. */
    private void add(Creation binding, Names place) {
        boolean isSwitched = binding.resourceType() == TOPIC
                && place.includesAny(facts.topics().switched());
        translated(binding, place)
                .filter(acl -> !isSwitched || facts.isCopied(acl))
                .ifPresent(entries::add);
    }

    private Optional<Acl> translated(Creation binding, Names place) {
        String principal = principalHere(binding.principal());
        if (!principal.startsWith(USER)) {
            reject(binding, "only principals of the type User exist here; map it to one");
            return Optional.empty();
        }
        try {
            return Optional.of(translate.apply(place.bind(binding, principal)));
        } catch (IllegalArgumentException e) {
            reject(binding, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** The map's names may have {@code User:} before them or not. */
    private String principalHere(String principal) {
        SortedMap<String, String> map = facts.link().scope().principals();
        String mapped = map.get(principal);
        if (mapped == null && principal.startsWith(USER)) {
            mapped = map.get(principal.substring(USER.length()));
        }
        if (mapped == null) {
            return principal;
        }
        return mapped.startsWith(USER) ? mapped : USER + mapped;
    }

    private void reject(Creation binding, String reason) {
        lacksDenial |= !allows(binding);
        problems.put(
                inWords(binding),
                allows(binding) ? reason : reason + ". No further ALLOW is copied, since it could grant too much");
    }

    private void note(Difference difference, Creation binding) {
        differences.computeIfAbsent(difference, first -> new TreeSet<>()).add(inWords(binding));
    }

    private String inWords(Creation binding) {
        try {
            return translate.apply(binding).toString().replace(" (strict)", "");
        } catch (IllegalArgumentException e) {
            return (allows(binding) ? "ALLOW " : "DENY ") + Escapes.masked(binding.principal(), MAX_SHOWN) + " on "
                    + Escapes.masked(binding.resourceName(), MAX_SHOWN);
        }
    }

    public Set<Acl> entries() {
        return Collections.unmodifiableSet(entries);
    }

    /** Whether this cluster has the entry, or its twin, which is not added beside it. */
    boolean isPresent(Acl acl) {
        return present.contains(acl) || acl.twin().filter(present::contains).isPresent();
    }

    /** By ACL in words: why it is not copied. */
    public SortedMap<String, String> problems() {
        return Collections.unmodifiableSortedMap(problems);
    }

    /** Those ACLs of the source, in words. */
    public SortedSet<String> differing(Difference difference) {
        return Collections.unmodifiableSortedSet(differences.getOrDefault(difference, new TreeSet<>()));
    }

    /** Whether a denial cannot be translated, so that the entries may allow more than the source does. */
    public boolean lacksDenial() {
        return lacksDenial;
    }

    /** Whether the entries are incomplete, because no cluster can hold them all. */
    public boolean isTooMany() {
        return budget < 0;
    }
}
