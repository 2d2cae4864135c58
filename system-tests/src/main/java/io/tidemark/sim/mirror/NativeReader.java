package io.tidemark.sim.mirror;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.client.ClientLife;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.client.SimClientTransport;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** An application on the consumer that ships. With a rack it reads at followers. */
final class NativeReader {
    private static final int ID = 520;
    private static final int MAX_BYTES = 800;
    private static final int LONGEST_PAUSE_MS = 150;

    private final CopiedLog log;
    private final ReadChecks checks;
    private final ClientLife life;
    private final boolean readsCommitted;
    private final Consumer consumer;
    private final ClientHistory.Reader recorded;

    NativeReader(ClientSite site, CopiedLog log, ClientHistory history) {
        this.log = log;
        this.checks = new ReadChecks(log);
        this.life = new ClientLife(site, ID, 1);
        this.readsCommitted = life.threads().randomness().oneIn(2);
        Isolation isolation = readsCommitted ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
        this.recorded = history.newReader(log, isolation);
        ConsumerConfig config = new ConsumerConfig(
                        site.bootstrap(),
                        ConsumerConfig.OnOutOfRange.EARLIEST,
                        MAX_BYTES,
                        MAX_BYTES,
                        Duration.ofMillis(250),
                        Duration.ofSeconds(1))
                .withIsolation(isolation)
                .withRack(site.racks().of(ID));
        this.consumer = new Consumer(config, life.runtime(), new SimClientTransport(site, life.threads()), () -> {});
    }

    void start() {
        SortedMap<TopicPartition, Long> beginning = new TreeMap<>();
        beginning.put(log.partition(), 0L);
        consumer.assign(beginning);
        poll();
    }

    void stop() {
        life.die();
    }

    private void rewind() {
        consumer.seek(log.partition(), 0);
        recorded.onSeek();
    }

    private void poll() {
        try {
            List<RecordMark> records = consumer.poll(Duration.ZERO).stream()
                    .map(record -> new RecordMark(
                            record.offset(),
                            LogContents.text(record.record().key()),
                            LogContents.text(record.record().value())))
                    .toList();
            if (readsCommitted) {
                records.forEach(checks::checkVisible);
            }
            recorded.onPoll(records);
        } catch (LogTruncatedException e) {
            checks.onFall(consumer.position(log.partition()), "fails: " + e.getMessage());
            rewind();
        } catch (TidemarkException e) {
            rewind();
        }
        var _ = life.after(Duration.ofMillis(life.threads().randomness().nextInt(LONGEST_PAUSE_MS)), this::poll);
    }
}
