package io.tidemark.cli.mirror;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.net.Metadata;
import io.tidemark.mirror.verify.Logs;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.Digests.Side;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/** Both logs of a partition, read through its leader here. For one thread. */
final class RemoteLogs implements Logs {
    private static final Clock CLOCK = new SystemClock();
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final MirrorSession session;
    private final String link;
    private final TopicPartition partition;
    private Metadata metadata;
    private long stalledNs;

    RemoteLogs(MirrorSession session, String link, TopicPartition partition, Metadata metadata) {
        this.session = session;
        this.link = link;
        this.partition = partition;
        this.metadata = metadata;
    }

    @Override
    public LogEnds ends(Side side) {
        SortedMap<TopicPartition, Integer> asked = Leaders.withoutEpochs(List.of(partition));
        try {
            return side == Side.MIRROR
                    ? Objects.requireNonNull(new Leaders(session).ends(asked).get(partition))
                            .ends()
                    : session.answer(session.admin().mirrors().cutover().sourceEnds(link, asked))
                            .partition(partition);
        } catch (CommandFailure e) {
            return LogEnds.unknown(Waiting.reason(e));
        }
    }

    @Override
    public Digests read(Digests.Range range) {
        try {
            return Leaders.of(metadata, partition)
                    .map(leader ->
                            session.answer(session.admin().mirrors().cutover().digest(leader, range)))
                    .orElseGet(() -> new Digests(List.of(), range.fromOffset(), "it has no leader here"));
        } catch (CommandFailure e) {
            return new Digests(List.of(), range.fromOffset(), Waiting.reason(e));
        }
    }

    /** For twice the request timeout, which outlasts an election. */
    @Override
    public boolean mayRetry(int stalls) {
        if (stalls == 1) {
            stalledNs = CLOCK.monotonicNs();
        }
        if (CLOCK.monotonicNs() - stalledNs > 2 * session.cluster().timeout().toNanos()) {
            return false;
        }
        Pause.rest(PAUSE);
        metadata = session.answer(session.admin().describeTopic(partition.topic()));
        return true;
    }
}
