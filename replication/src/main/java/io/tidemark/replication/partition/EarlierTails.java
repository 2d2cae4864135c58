package io.tidemark.replication.partition;

import io.tidemark.model.MirrorState;

/**
 * A source without topic ids repeats its epochs in a topic that it creates anew. What an earlier leader of a mirror has copied and not
 * committed may then differ from what a later one copies there, although the epochs agree (I2). Three rules remove such a tail:
 *
 * <ul>
 *   <li>A follower truncates to the offset at which its leader began.
 *   <li>The leader copies only once all in-sync followers have, so none of them takes its tail into the next term.
 *   <li>A replica that is neither in sync nor eligible may have missed whole terms, and truncates to its high watermark.
 * </ul>
 */
final class EarlierTails {
    private EarlierTails() {}

    static boolean arePossible(MirrorState mirror) {
        return mirror.isMirror() && lacksIds(mirror);
    }

    /** Whether a log with that last epoch may end in such a tail, also after the mirror was switched. */
    static boolean mayEndInOne(MirrorState mirror, int lastEpoch) {
        boolean endsInCopy = mirror.isMirror() || (mirror.isSwitched() && lastEpoch < mirror.firstOwnEpoch());
        return endsInCopy && lacksIds(mirror);
    }

    private static boolean lacksIds(MirrorState mirror) {
        return mirror.sourceTopicId().equals(MirrorState.NONE.sourceTopicId());
    }
}
