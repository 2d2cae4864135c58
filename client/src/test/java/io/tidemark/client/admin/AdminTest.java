package io.tidemark.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.CreateTopicResponse;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which failures an admin tries again: a change never where it may have been carried out. */
final class AdminTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ManualLoop loop = new ManualLoop();
    private final Broker broker = new Broker();
    private final Admin admin = new Admin(
            new Admin.Settings(List.of(new Endpoint("broker", 1)), TIMEOUT),
            new ClientRuntime(loop, loop, new NoJitter()),
            broker,
            () -> {});

    @ParameterizedTest
    @EnumSource(
            value = ErrorCode.class,
            names = {"REQUEST_TIMED_OUT", "UNKNOWN_SERVER_ERROR", "INVALID_REQUEST", "MESSAGE_TOO_LARGE"})
    void shouldNotRepeatAChangeThatMayBeDoneOrWasRefused(ErrorCode error) {
        // given
        broker.failure = error;

        // when
        CompletableFuture<String> created = admin.createTopic(new Wire.TopicCreation("orders", 1, 1, new TreeMap<>()));
        loop.advance(TIMEOUT);

        // then
        assertThat(broker.calls).isEqualTo(1);
        assertThat(errorOf(created)).isEqualTo(error);
    }

    @Test
    void shouldRepeatAChangeThatWasCertainlyNotSent() {
        // given
        broker.failure = ErrorCode.BROKER_NOT_AVAILABLE;
        CompletableFuture<String> created = admin.createTopic(new Wire.TopicCreation("orders", 1, 1, new TreeMap<>()));
        loop.advance(Duration.ofSeconds(1));
        assertThat(broker.calls).isGreaterThan(1);
        assertThat(created).isNotDone();

        // when
        broker.failure = ErrorCode.NONE;
        loop.advance(Duration.ofSeconds(1));

        // then
        assertThat(created).isCompletedWithValue("topic-id");
    }

    @Test
    void shouldAskAgainWhateverBecameOfTheFirstQuestion() {
        // given
        broker.failure = ErrorCode.REQUEST_TIMED_OUT;
        CompletableFuture<Metadata> told = admin.describeCluster();
        loop.advance(Duration.ofSeconds(1));
        assertThat(told).isNotDone();

        // when
        broker.failure = ErrorCode.NONE;
        loop.advance(Duration.ofSeconds(1));

        // then
        assertThat(told).isCompleted();
    }

    @Test
    void shouldWaitForACoordinatorOnlyAsLongAsAViewAllows() {
        broker.failure = ErrorCode.COORDINATOR_NOT_AVAILABLE;
        Duration shorter = Duration.ofSeconds(1);
        CompletableFuture<?> group = admin.groups().withTimeout(shorter).describe("billing");
        CompletableFuture<?> transaction =
                admin.transactions().withTimeout(shorter).describe("billing-1");
        CompletableFuture<?> usual = admin.groups().describe("billing");

        loop.advance(shorter.multipliedBy(2));

        assertThat(group).isCompletedExceptionally();
        assertThat(transaction).isCompletedExceptionally();
        assertThat(usual).isNotDone();
    }

    @Test
    void shouldAnswerTheFirstOffsetThatIsLeft() {
        broker.response =
                DeleteRecordsResponse.newBuilder().setLogStartOffset(7).build();
        CompletableFuture<Long> left = admin.deleteRecords(new TopicPartition("orders", 0), Admin.TO_HIGH_WATERMARK);
        loop.advance(Duration.ofSeconds(1));
        assertThat(left).isCompletedWithValue(7L);
    }

    @ParameterizedTest
    @EnumSource(
            value = ErrorCode.class,
            names = {"UNKNOWN_TOPIC_OR_PARTITION", "BROKER_NOT_AVAILABLE", "INCONSISTENT_TOPIC_ID"})
    void shouldTakeTheControllersRefusalAtOnce(ErrorCode error) {
        broker.response = AdminMapper.refusal(AdminServiceGrpc.getTransferLeaderMethod(), error, "no");
        CompletableFuture<Integer> moved = admin.transferLeader(new TopicPartition("orders", 0), 2);
        loop.advance(TIMEOUT);
        assertThat(broker.calls).isEqualTo(1);
        assertThat(errorOf(moved)).isEqualTo(error);
    }

    @Test
    void shouldPassOverABrokerThatIsSilent() {
        broker.frozen = true;
        broker.neighbour = new Broker();
        Admin ofTwo = new Admin(
                new Admin.Settings(List.of(new Endpoint("broker", 1), new Endpoint("broker", 2)), TIMEOUT),
                new ClientRuntime(loop, loop, new NoJitter()),
                broker,
                () -> {});

        List<CompletableFuture<String>> created = List.of(
                ofTwo.createTopic(new Wire.TopicCreation("a", 1, 1, new TreeMap<>())),
                ofTwo.createTopic(new Wire.TopicCreation("b", 1, 1, new TreeMap<>())));
        loop.advance(Duration.ofSeconds(1));

        assertThat(created).allSatisfy(each -> assertThat(each).isCompletedWithValue("topic-id"));
    }

    @Test
    void shouldRepeatAChangeWhenOnlyTheSearchForABrokerHasTimedOut() {
        broker.failure = ErrorCode.REQUEST_TIMED_OUT;
        Admin ofTwo = new Admin(
                new Admin.Settings(List.of(new Endpoint("broker", 1), new Endpoint("broker", 2)), TIMEOUT),
                new ClientRuntime(loop, loop, new NoJitter()),
                broker,
                () -> {});

        CompletableFuture<String> created = ofTwo.createTopic(new Wire.TopicCreation("a", 1, 1, new TreeMap<>()));
        loop.advance(Duration.ofMillis(200));
        broker.failure = ErrorCode.NONE;
        loop.advance(Duration.ofSeconds(1));

        assertThat(created).isCompletedWithValue("topic-id");
    }

    @Test
    void shouldEndTheBackoffOfAConnectionWhenItRetries() {
        broker.isBackingOff = true;

        CompletableFuture<Metadata> told = admin.describeLiveBrokers();
        loop.advance(Duration.ofSeconds(1));

        assertThat(told).isCompleted();
    }

    @Test
    void shouldEndTheBackoffOfAConnectionToABrokerThatIsListedAgain() {
        Endpoint returned = new Endpoint("broker", 2);
        broker.neighbour = new Broker();
        broker.neighbour.isBackingOff = true;
        CompletableFuture<Metadata> before = admin.describeClusterAt(returned);
        loop.advance(Duration.ofSeconds(1));

        broker.listed = returned;
        CompletableFuture<Metadata> after =
                admin.describeLiveBrokers().thenCompose(live -> admin.describeClusterAt(returned));
        loop.advance(Duration.ofSeconds(1));

        assertThat(errorOf(before)).isEqualTo(ErrorCode.BROKER_NOT_AVAILABLE);
        assertThat(after).isCompleted();
    }

    @Test
    void shouldFailPendingAndLaterCallsWhenItIsClosed() {
        broker.frozen = true;
        Endpoint address = new Endpoint("broker", 1);
        List<CompletableFuture<?>> pending = List.of(
                admin.describeCluster(),
                admin.describeClusterAt(address),
                admin.createTopic(new Wire.TopicCreation("orders", 1, 1, new TreeMap<>())));
        loop.advance(Duration.ofSeconds(1));
        assertThat(pending).noneMatch(CompletableFuture::isDone);

        admin.close();

        assertThat(pending).map(AdminTest::errorOf).containsOnly(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(errorOf(admin.describeCluster())).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void shouldReleaseItsRuntimeOnceWhenItIsClosedTwice() {
        AtomicInteger releases = new AtomicInteger();
        Admin closed = new Admin(
                new Admin.Settings(List.of(new Endpoint("broker", 1)), TIMEOUT),
                new ClientRuntime(loop, loop, new NoJitter()),
                broker,
                releases::incrementAndGet);

        closed.close();
        closed.close();

        assertThat(releases).hasValue(1);
    }

    private static ErrorCode errorOf(CompletableFuture<?> failed) {
        assertThat(failed).isCompletedExceptionally();
        try {
            failed.get();
        } catch (ExecutionException e) {
            return ((TidemarkException) e.getCause()).error();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return ErrorCode.NONE;
    }

    /** The one broker; its failure answers every call. */
    private static final class Broker implements ClientTransport, BrokerConnection {
        private ErrorCode failure = ErrorCode.NONE;
        private int calls;
        private boolean frozen;
        private boolean isBackingOff;
        private Endpoint listed = new Endpoint("broker", 1);
        private Broker neighbour = this;
        private Message response =
                CreateTopicResponse.newBuilder().setTopicId("topic-id").build();

        private <T> void answer(Consumer<Reply<T>> answer, T value) {
            calls++;
            if (frozen) {
                return;
            }
            ErrorCode error = isBackingOff ? ErrorCode.BROKER_NOT_AVAILABLE : failure;
            answer.accept(error == ErrorCode.NONE ? Reply.of(value) : Reply.failed(error, "as told"));
        }

        @Override
        public BrokerConnection connect(Endpoint endpoint) {
            return endpoint.port() == 1 ? this : neighbour;
        }

        @Override
        public void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer) {
            TreeMap<Integer, Metadata.Broker> brokers = new TreeMap<>();
            brokers.put(1, new Metadata.Broker(1, listed, null, ""));
            answer(answer, new Metadata("cluster", 1, 1, 1, brokers, new TreeMap<>()));
        }

        @Override
        public <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
            if (failure == ErrorCode.NONE && !frozen) {
                calls++;
                answer.accept(request.reply(
                        request.method().parseResponse(response.toByteString().newInput()), "1"));
            } else {
                answer(answer, null);
            }
        }

        @Override
        public void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer) {
            throw new AssertionError("an admin writes nothing");
        }

        @Override
        public FetchLane openFetches() {
            throw new AssertionError("an admin reads nothing");
        }

        @Override
        public void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> answer) {
            throw new AssertionError("an admin writes nothing");
        }

        @Override
        public Cancellable listOffsets(
                List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> answer) {
            throw new AssertionError("an admin reads nothing");
        }

        @Override
        public void reconnect() {
            isBackingOff = false;
        }

        @Override
        public void close() {}
    }
}
