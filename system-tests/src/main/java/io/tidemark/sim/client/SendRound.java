package io.tidemark.sim.client;

import io.tidemark.history.Action.Function;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.RecordedClient;
import io.tidemark.history.SendMode;
import io.tidemark.history.Step.Send;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Records that one operation of a history sends, one behind the other and without waiting between them. */
public final class SendRound {
    private final List<Send> sends;
    private final SendMode mode;
    private final SortedMap<Integer, SendOutcome> outcomes = new TreeMap<>();

    /** None is answered yet. Not thread-safe. */
    public SendRound(List<Send> sends, SendMode mode) {
        this.sends = List.copyOf(sends);
        this.mode = mode;
    }

    List<Send> sends() {
        return sends;
    }

    /** The operation as it begins. */
    public Transfer begun() {
        return Transfer.of(Function.SEND, sends).under(mode);
    }

    /** The first answer to a record counts. */
    public void answered(int record, SendOutcome outcome) {
        outcomes.putIfAbsent(record, outcome);
    }

    /** Whether all are answered. */
    public boolean isComplete() {
        return outcomes.size() == sends.size();
    }

    /** Records the end of the operation, once all are answered. */
    public void end(RecordedClient recorded) {
        List<SendOutcome> all = List.copyOf(outcomes.values());
        switch (SendOutcome.together(all)) {
            case OK -> recorded.ok(known());
            case FAIL -> recorded.fail(known(), SendOutcome.firstError(all));
            default -> recorded.info(known(), SendOutcome.firstError(all));
        }
    }

    /** The operation as far as it is known: with the offsets of what was acknowledged. */
    public Transfer known() {
        List<Send> steps = new ArrayList<>();
        for (int i = 0; i < sends.size(); i++) {
            Send send = sends.get(i);
            boolean isPlaced = outcomes.containsKey(i) && outcome(i).offset() >= 0;
            steps.add(isPlaced ? send.at(outcome(i).offset()) : send);
        }
        return Transfer.of(Function.SEND, steps).under(mode);
    }

    private SendOutcome outcome(int record) {
        return Objects.requireNonNull(outcomes.get(record));
    }
}
