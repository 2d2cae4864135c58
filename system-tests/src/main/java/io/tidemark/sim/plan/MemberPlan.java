package io.tidemark.sim.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One process that is a member of a consumer group and reads the run's topic. A restart is another process with the same instance id.
 *
 * @param id names it on links; no broker or other client has it
 * @param instance the number in the instance id of a static member; 0 for a dynamic one
 * @param steps what happens to it, in any order
 */
public record MemberPlan(int id, String group, Protocol protocol, int instance, List<Step> steps) {
    private static final int MOST_ID = 999;

    /** The two styles of the classic protocol, and KIP-848. */
    public enum Protocol {
        EAGER,
        COOPERATIVE,
        CONSUMER
    }

    /** What the process does. */
    public enum Action {
        START,
        PAUSE,
        RESUME,
        LEAVE,
        DIE
    }

    /** An action, at a time that counts like those of faults. */
    public record Step(Action action, int atMs) {}

    public MemberPlan {
        steps = List.copyOf(steps);
    }

    /** Such as {@code member 200 group a eager instance 0 start 10ms die 900ms}. */
    String text() {
        return "member " + id + " group " + group + " " + word(protocol) + " instance " + instance + text(steps);
    }

    static String text(List<Step> steps) {
        return steps.stream()
                .map(step -> " " + word(step.action) + " " + step.atMs + "ms")
                .collect(Collectors.joining());
    }

    /** Reads what follows the word {@code member}. */
    static MemberPlan read(Words words) {
        int id = words.number(0, MOST_ID);
        words.expect("group");
        String group = words.next("a group");
        Protocol protocol = words.oneOf(Protocol.values(), MemberPlan::word);
        int instance = words.number("instance", 0, MOST_ID);
        return new MemberPlan(id, group, protocol, instance, readSteps(words));
    }

    static List<Step> readSteps(Words words) {
        List<Step> steps = new ArrayList<>();
        while (!words.isEmpty()) {
            Action action = words.oneOf(Action.values(), MemberPlan::word);
            int atMs = words.time(word(action));
            if (atMs < 0) {
                throw words.expected("a time that is not negative", atMs + "ms");
            }
            steps.add(new Step(action, atMs));
        }
        return steps;
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
