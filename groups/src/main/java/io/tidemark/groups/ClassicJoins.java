package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.Protocol;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What a JoinGroup means in a group of either protocol. */
final class ClassicJoins {
    private static final int MAX_PROTOCOLS = 32;

    private ClassicJoins() {}

    /** The member that the request describes, without an assignment. */
    static ClassicMember memberOf(Join request, TopicSharing sharing) {
        Refusal.unless(
                request.protocols().size() <= MAX_PROTOCOLS,
                GroupError.INVALID_REQUEST,
                "a member may list at most " + MAX_PROTOCOLS + " protocols");
        return new ClassicMember(
                request.client(),
                request.member().instanceId(),
                request.sessionTimeoutMs(),
                request.rebalanceTimeoutMs() < 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs(),
                sharing.share(request.protocols()),
                Bytes.EMPTY);
    }

    static void check(Group group, Join request, ClassicMember value) {
        int min = group.shard.settings.minSessionTimeoutMs();
        int max = group.shard.settings.maxSessionTimeoutMs();
        Refusal.unless(
                value.sessionTimeoutMs() >= min && value.sessionTimeoutMs() <= max,
                GroupError.INVALID_SESSION_TIMEOUT,
                "the session timeout must be between " + min + " and " + max + " ms");
        Group.checkId("instance id", value.instanceId());
        Group.checkId("protocol type", request.protocolType());
        value.protocols().forEach(p -> Group.checkId("protocol name", p.name()));
        group.checkMemberSize(value.size());
        Refusal.unless(
                !request.protocolType().isEmpty()
                        && (group.isEmpty() || request.protocolType().equals(group.protocolType())),
                GroupError.INCONSISTENT_GROUP_PROTOCOL,
                "the protocol type is empty or differs from the group's");
    }

    /** The first of a member's protocols whose name all other members list too; refuses if there is none. */
    static Protocol preferred(List<Protocol> protocols, Predicate<String> isCommon) {
        return protocols.stream()
                .filter(each -> isCommon.test(each.name()))
                .findFirst()
                .orElseThrow(() -> new Refusal(
                        GroupError.INCONSISTENT_GROUP_PROTOCOL,
                        "the member lists no protocol that all other members support"));
    }

    /** Each member votes for the first of its protocols that all support. */
    static String elect(List<ClassicMember> voters) {
        List<String> common = voters.getFirst().protocols().stream()
                .map(Protocol::name)
                .filter(name -> isCommon(name, voters))
                .toList();
        SortedMap<String, Integer> votes = new TreeMap<>();
        for (ClassicMember voter : voters) {
            voter.protocols().stream()
                    .map(Protocol::name)
                    .filter(common::contains)
                    .findFirst()
                    .ifPresent(name -> votes.merge(name, 1, Integer::sum));
        }
        return Collections.max(votes.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    static boolean isCommon(String name, List<ClassicMember> all) {
        return all.stream().allMatch(member -> member.protocol(name) != null);
    }

    /** Starts with the instance or client id, as in Kafka, so that operators can recognize the member. */
    static String newMemberId(Join request, Now now) {
        String name = Objects.requireNonNullElse(
                request.member().instanceId(), request.client().id());
        int end = name.offsetByCodePoints(0, Math.min(255, name.codePointCount(0, name.length())));
        return name.substring(0, end) + "-" + now.memberIds().get();
    }
}
