package io.tidemark.cli.topic;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.StraySurvey;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.StrayReplica;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** What other commands say about stray replicas. Brokers that do not list theirs promptly are left out. */
public final class StrayChecks {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private StrayChecks() {}

    /** Adds a line for each broker that has stray replicas, for people only. */
    public static void remark(Admin admin, Collection<Metadata.Broker> brokers, Output out) {
        if (out.isForPrograms()) {
            return;
        }
        for (BrokerStrays list : lists(admin, brokers)) {
            if (!list.strays().isEmpty()) {
                long bytes = list.strays().stream()
                        .mapToLong(StrayReplica::sizeBytes)
                        .sum();
                out.remark("strays: broker " + list.brokerId() + " has "
                        + list.strays().size() + " (" + Units.bytes(bytes) + "); see: tidemark broker strays list "
                        + list.brokerId());
            }
        }
    }

    /** Fails if a partition that the topic is to get has records on some disk already: a new one would start without them. */
    static void requireNoRecords(Admin admin, Metadata metadata, String name, int total) {
        Metadata.Topic topic = metadata.topics().get(name);
        if (topic == null) {
            return;
        }
        for (BrokerStrays list : lists(admin, metadata.brokers().values())) {
            for (StrayReplica stray : list.strays()) {
                int number = stray.partition().partition();
                boolean isNew = number >= topic.partitions().size() && number < total;
                if (isNew
                        && stray.isAdoptable()
                        && stray.endOffset() > 0
                        && stray.topicId().orElseThrow().toString().equals(topic.topicId())) {
                    throw new CommandFailure(
                            ExitCode.REFUSED,
                            "cannot add partitions to topic " + name + ": broker " + list.brokerId()
                                    + " has records of its partition " + number,
                            "keep them with tidemark topic adopt " + name
                                    + ", or delete them with tidemark broker strays remove");
                }
            }
        }
    }

    private static List<BrokerStrays> lists(Admin admin, Collection<Metadata.Broker> brokers) {
        List<CompletableFuture<List<BrokerStrays>>> asked = brokers.stream()
                .map(broker -> StraySurvey.of(admin, List.of(broker))
                        .completeOnTimeout(List.of(), PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
                .toList();
        return asked.stream().flatMap(each -> each.join().stream()).toList();
    }
}
