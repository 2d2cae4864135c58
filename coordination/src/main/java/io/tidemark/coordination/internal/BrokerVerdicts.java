package io.tidemark.coordination.internal;

import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.internal.AutopilotSettings;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Connects one broker's autopilot with its detection of silent and slow brokers: settings go in, verdicts come out. Thread-safe. */
public final class BrokerVerdicts {
    private final Map<Verdict.Kind, List<Verdict>> byKind = new EnumMap<>(Verdict.Kind.class);
    private final List<Consumer<List<Verdict>>> listeners = new CopyOnWriteArrayList<>();
    private volatile AutopilotSettings settings = AutopilotSettings.DEFAULTS;

    /** As the controller last pushed them. */
    public AutopilotSettings settings() {
        return settings;
    }

    public void settingsAre(AutopilotSettings pushed) {
        settings = pushed;
    }

    /** Replaces the verdicts of one kind. Call on the controller's loop. */
    public void report(Verdict.Kind kind, List<Verdict> verdicts) {
        synchronized (this) {
            if (verdicts.equals(byKind.getOrDefault(kind, List.of()))) {
                return;
            }
            byKind.put(kind, List.copyOf(verdicts));
        }
        List<Verdict> all = current();
        listeners.forEach(listener -> listener.accept(all));
    }

    public synchronized List<Verdict> current() {
        return byKind.values().stream().flatMap(List::stream).toList();
    }

    /** The listener receives all verdicts after each change, on the controller's loop. */
    public void onChange(Consumer<List<Verdict>> listener) {
        listeners.add(listener);
    }
}
