package io.tidemark.chaos.check;

import io.tidemark.chaos.check.TimedHistory.Write;
import io.tidemark.chaos.model.ClientEvent;
import io.tidemark.chaos.model.DefaultClient;
import io.tidemark.chaos.model.Library;
import io.tidemark.chaos.model.Progress;
import io.tidemark.chaos.model.Role;
import io.tidemark.history.HistoryEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** For how long each client made no progress after the faults. Pure. */
final class Stalls {
    private Stalls() {}

    /** The default clients, and the workload's producers, which are all that a script has. */
    static List<Trouble> of(TimedHistory history, Availability availability, long healedNanos) {
        long ackMs = availability.nextAckMs(healedNanos);
        long lastWriteNanos =
                history.writes().stream().mapToLong(Write::endedNanos).max().orElse(healedNanos);
        List<Trouble> stalls = new ArrayList<>();
        stalls.add(Trouble.ofStall(
                "the workload",
                healedNanos,
                ackMs == Outage.NEVER ? lastWriteNanos : healedNanos + TimeUnit.MILLISECONDS.toNanos(ackMs)));
        history.notes(DefaultClient.ENDED).findFirst().ifPresent(ended -> {
            for (DefaultClient client : DefaultClient.values()) {
                HistoryEvent end =
                        history.notes(client.resumedNote()).findFirst().orElse(ended);
                stalls.add(Trouble.ofStall(client.toString(), healedNanos, Math.min(end.timeNs(), ended.timeNs())));
            }
        });
        return stalls;
    }

    /** @param events of the clients of other libraries, in the order of time */
    static List<Trouble> of(List<ClientEvent> events) {
        List<Trouble> stalls = new ArrayList<>();
        for (Library library : Library.values()) {
            List<ClientEvent> own =
                    events.stream().filter(event -> event.library() == library).toList();
            Progress progress = new Progress(own);
            progress.of(Role.HARNESS, ClientEvent.Kind.FAULTS_ENDED).findFirst().ifPresent(ended -> {
                long lastNanos = own.getLast().timeNanos();
                for (Role role : Role.CLIENTS) {
                    long untilNanos =
                            progress.resumedNanos(role, ended.timeNanos()).orElse(lastNanos);
                    stalls.add(Trouble.ofStall(library + " " + role, ended.timeNanos(), untilNanos));
                }
            });
        }
        return stalls;
    }
}
