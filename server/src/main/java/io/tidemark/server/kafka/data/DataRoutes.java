package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.messages.DescribeClusterMessages;
import io.tidemark.kafka.wire.messages.DescribeProducersMessages;
import io.tidemark.kafka.wire.messages.DescribeTopicPartitionsMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.WriteTxnMarkersMessages;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.kafka.Route;
import java.util.List;
import java.util.function.Predicate;

/** The Kafka APIs that read and write partitions, and find their leaders. */
public final class DataRoutes {
    private DataRoutes() {}

    /**
     * @param autoCreateTopics {@code auto.create.topics.enable}
     * @param isReserved the names that are not created that way
     */
    public static List<Route<?, ?>> routes(
            BrokerApi api,
            ConsumerSessions sessions,
            Scheduler scheduler,
            Clock clock,
            boolean autoCreateTopics,
            Predicate<String> isReserved) {
        KafkaMetadata metadata = new KafkaMetadata(
                api.metadata(),
                autoCreateTopics ? new AutoCreation(api.admin(), api.metadata(), scheduler, isReserved) : null);
        KafkaOffsets offsets = new KafkaOffsets(api);
        PartitionProducers producers = new PartitionProducers(api);
        return List.of(
                new Route<>(ProduceMessages.API, true, new KafkaProduce(api)::produce),
                Route.of(FetchMessages.API, new SessionFetches(new KafkaFetch(api, scheduler, clock), sessions)::fetch),
                Route.of(ListOffsetsMessages.API, offsets::list),
                Route.of(OffsetForLeaderEpochMessages.API, offsets::endsOfEpochs),
                Route.of(MetadataMessages.API, metadata::metadata),
                Route.of(DescribeClusterMessages.API, new ClusterDescriptions(api, clock)::describe),
                Route.of(DescribeTopicPartitionsMessages.API, new PartitionPages(api.metadata())::describe),
                Route.of(DescribeProducersMessages.API, producers::describe),
                Route.of(WriteTxnMarkersMessages.API, producers::writeMarkers));
    }
}
