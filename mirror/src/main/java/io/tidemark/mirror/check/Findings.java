package io.tidemark.mirror.check;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorCheck.Finding;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gathers findings, one for each message, in bounded memory. Pure; not thread-safe. */
final class Findings {
    /** Of one finding; the others are counted. */
    static final int MAX_SUBJECTS = 100;

    /** Of one area and verdict; the subjects of further messages share one. */
    static final int MAX_MESSAGES = 50;

    private static final int MAX_CHARACTERS = 400;

    private final Target target;
    private final Map<Area, Map<Verdict, Map<String, Subjects>>> found = new EnumMap<>(Area.class);

    private static final class Subjects {
        final List<String> first = new ArrayList<>();
        int count;
    }

    Findings(Target target) {
        this.target = target;
    }

    void add(Verdict verdict, Area area, String message) {
        var _ = subjects(verdict, area, message);
    }

    void add(Verdict verdict, Area area, String message, String subject) {
        add(subjects(verdict, area, message), subject, true);
    }

    void addTopic(Verdict verdict, Area area, String message, String topic) {
        add(subjects(verdict, area, message), topic, target.seesTopic().test(topic));
    }

    void addPartition(Verdict verdict, Area area, String message, TopicPartition name) {
        add(
                subjects(verdict, area, message),
                name.topic() + "/" + name.partition(),
                target.seesTopic().test(name.topic()));
    }

    void addGroup(Verdict verdict, Area area, String message, String group) {
        add(subjects(verdict, area, message), group, target.seesGroup().test(group));
    }

    private static void add(Subjects subjects, String subject, boolean isVisible) {
        subjects.count++;
        if (isVisible && subjects.first.size() < MAX_SUBJECTS) {
            subjects.first.add(shown(subject));
        }
    }

    private Subjects subjects(Verdict verdict, Area area, String message) {
        Map<String, Subjects> messages = found.computeIfAbsent(area, first -> new EnumMap<>(Verdict.class))
                .computeIfAbsent(verdict, first -> new LinkedHashMap<>());
        String text = shown(message);
        return messages.computeIfAbsent(
                messages.size() < MAX_MESSAGES || messages.containsKey(text) ? text : "more of this kind",
                first -> new Subjects());
    }

    private static String shown(String text) {
        return Escapes.printable(text.length() > MAX_CHARACTERS ? text.substring(0, MAX_CHARACTERS) + "..." : text);
    }

    /** The gravest first. An area without a finding is fine. */
    List<Finding> all() {
        List<Finding> all = new ArrayList<>();
        for (Area area : Area.values()) {
            Map<Verdict, Map<String, Subjects>> verdicts = found.get(area);
            if (verdicts == null) {
                all.add(new Finding(Verdict.OK, area.word(), area.fine()));
            } else {
                verdicts.forEach((verdict, messages) -> messages.forEach((message, subjects) ->
                        all.add(new Finding(verdict, area.word(), message, subjects.first, subjects.count))));
            }
        }
        all.sort(Comparator.comparing(Finding::verdict));
        return all;
    }
}
