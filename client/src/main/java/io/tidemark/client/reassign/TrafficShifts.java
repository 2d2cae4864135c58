package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;

/** Shifts replicas together with their traffic. The first replica takes the leadership along. */
record TrafficShifts(Draft draft, TrafficTally sent, TrafficTally received) {
    /** As {@link Draft#mayShift}, unless the receiver would then send too much. */
    boolean mayShift(Entry entry, Load from, Load to) {
        return draft.mayShift(entry, from, to) && !(entry.isLedBy(from) && sent.heats(sent.of(entry), to));
    }

    void shift(Entry entry, Load from, Load to, String reason) {
        Load leader = draft.load(entry.target.getFirst());
        draft.shift(entry, from, to, reason);
        sent.move(sent.of(entry), leader, draft.load(entry.target.getFirst()));
        received.move(received.of(entry), from, to);
    }
}
