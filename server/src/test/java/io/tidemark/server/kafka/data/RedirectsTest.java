package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.replication.fetch.ConsumerFetch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A Kafka client with a rack, at a broker that leads partition 0, which ends at 20 and has follower 2 in that rack, and refuses partition 1. */
final class RedirectsTest {
    private static final long END = 20;
    private static final int SERVED = -1;

    private final DataRig rig = new DataRig(false);
    private String rack = "rack2";
    private int follower = 2;
    private boolean wasRead;

    @BeforeEach
    void playTheHandler() {
        rig.fetches = (request, done) -> {
            wasRead = request.entries().stream().noneMatch(ConsumerFetch.Entry::mayRedirect);
            done.accept(request.entries().stream().map(this::result).toList());
            return () -> {};
        };
    }

    private ConsumerFetch.Result result(ConsumerFetch.Entry entry) {
        boolean leads = entry.partition().partition() != 1;
        return new ConsumerFetch.Result(
                entry.partition(),
                leads ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "",
                END,
                0,
                ByteBuffer.allocate(0),
                null,
                -1,
                -1,
                END,
                List.of(),
                0,
                leads && entry.mayRedirect() ? follower : -1);
    }

    @Test
    void shouldServeAClientThatComesBackWithoutProgressForLongerEachTime() {
        assertThat(preferred(4)).isEqualTo(2);
        rig.scheduler.advance(Duration.ofSeconds(30));
        assertThat(preferred(4)).isEqualTo(SERVED);
        assertThat(preferred(5)).isEqualTo(SERVED);

        rig.scheduler.advance(Redirects.FIRST_HOLD);
        assertThat(preferred(6)).isEqualTo(2);
        assertThat(preferred(6)).isEqualTo(SERVED);
        rig.scheduler.advance(Redirects.FIRST_HOLD);
        assertThat(preferred(7)).isEqualTo(SERVED);
        rig.scheduler.advance(Redirects.FIRST_HOLD);
        assertThat(preferred(8)).isEqualTo(2);
    }

    @Test
    void shouldRedirectAgainAfterProgressOrALongStayAtAnIdlePartition() {
        assertThat(preferred(4)).isEqualTo(2);
        assertThat(preferred(END)).isEqualTo(2);
        rig.scheduler.advance(Duration.ofMinutes(5));
        assertThat(preferred(END)).isEqualTo(2);

        assertThat(preferred(END)).as("a client that spins").isEqualTo(SERVED);
    }

    @Test
    void shouldNoticeTheReturnOfMorePartitionsThanItRemembers() {
        int[] many = IntStream.range(2, 4 * Redirects.SAMPLES).toArray();

        assertThat(send(0, -1, 4, many).responses().get(0).partitions())
                .allMatch(result -> result.preferredReadReplica() == 2);
        assertThat(send(0, -1, 4, many).responses().get(0).partitions())
                .allMatch(result -> result.preferredReadReplica() == SERVED);
    }

    @Test
    void shouldReadARedirectedPartitionAgainIfItStaysInTheSession() {
        FetchMessages.Response opened = send(0, 0, END, 0);
        assertThat(only(opened).preferredReadReplica()).isEqualTo(2);

        send(opened.sessionId(), 1, END);

        assertThat(preferred(END - 1)).isEqualTo(SERVED);
    }

    @Test
    void shouldServeAClientWhoseFollowerLacksItsListener() {
        follower = 3;

        assertThat(preferred(4)).isEqualTo(SERVED);
        assertThat(wasRead).isFalse();
        assertThat(preferred(4)).isEqualTo(SERVED);
        assertThat(wasRead).isTrue();
    }

    /** KAFKA-14379. */
    @Test
    void shouldNameTheLeaderToAClientThatIgnoresARefusal() {
        assertThat(only(send(0, -1, 4, 1)).errorCode()).isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);

        FetchMessages.PartitionResult second = only(send(0, -1, 4, 1));

        assertThat(second.errorCode()).isEqualTo(KafkaError.NONE);
        assertThat(second.preferredReadReplica()).isEqualTo(2);
        assertThat(only(send(0, -1, 4, 1)).errorCode()).isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void shouldNameNoReplicaToAClientWithoutAUsableRack() {
        for (String none : List.of("", "r".repeat(256))) {
            rack = none;
            assertThat(preferred(4)).isEqualTo(SERVED);
            assertThat(only(send(0, -1, 4, 1)).errorCode()).isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
            assertThat(only(send(0, -1, 4, 1)).errorCode()).isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
        }
    }

    private int preferred(long offset) {
        return only(send(0, -1, offset, 0)).preferredReadReplica();
    }

    private static FetchMessages.PartitionResult only(FetchMessages.Response response) {
        return response.responses().get(0).partitions().get(0);
    }

    private FetchMessages.Response send(int sessionId, int sessionEpoch, long offset, int... partitions) {
        FetchMessages.Topic topic = new FetchMessages.Topic(
                "t",
                DataRig.ID.toUuid(),
                IntStream.of(partitions)
                        .mapToObj(index -> new FetchMessages.Partition(index, -1, offset, -1, -1, 50))
                        .toList());
        return rig.send(
                        FetchMessages.API,
                        11,
                        new FetchMessages.Request(
                                -1, 500, 1, 100, 0, sessionId, sessionEpoch, List.of(topic), List.of(), rack))
                .response();
    }
}
