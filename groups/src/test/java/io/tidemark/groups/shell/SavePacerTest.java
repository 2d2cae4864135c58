package io.tidemark.groups.shell;

import static io.tidemark.groups.shell.TestCoordinator.errors;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest.Claim;
import io.tidemark.groups.ShareRequest.Save;
import io.tidemark.groups.ShareRequest.Seek;
import io.tidemark.groups.ShareResponse.Claimed;
import io.tidemark.groups.ShareResponse.Saved;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SavePacerTest {
    private static final int PARTITIONS = 100;
    private static final ShareState SCATTERED = new ShareState(
            2_000_000,
            IntStream.range(0, 1_500)
                    .mapToObj(i -> new Run(1_000L * i, 1_000L * i, 1, Status.AVAILABLE, 100 * i, "", null))
                    .toList(),
            List.of(),
            0);

    private final List<Response> responses = new ArrayList<>();

    /** Claims each partition, stops the commits, and sends each save as often as given. */
    private void saveAll(TestCoordinator broker, int partitions, int times) {
        broker.send(t -> new Seek(t, "queue", new TreeMap<>(Map.of(new TopicPartition("orders", 0), 0L))));
        SortedMap<PartitionId, Claimed> claims = new TreeMap<>();
        for (int p = 0; p < partitions; p++) {
            PartitionId partition = new PartitionId(TestCoordinator.ORDERS, p);
            claims.put(partition, (Claimed)
                    broker.send(t -> new Claim(t, "queue", partition, 0)).get(0));
        }
        broker.log.isHolding = true;
        for (int i = 0; i < times; i++) {
            claims.forEach((partition, claimed) -> broker.coordinator.submit(
                    new Save(broker.coordinator.newToken(), "queue", partition, claimed.claim(), 1, SCATTERED),
                    responses::add));
        }
        broker.loops.runAll();
    }

    private static void resume(TestCoordinator broker) {
        broker.log.isHolding = false;
        broker.finishWrite(true);
    }

    @Test
    void shouldLetAnotherGroupsCommitPassTheWaitingSaves() {
        TestCoordinator broker = new TestCoordinator(128 << 20);
        saveAll(broker, PARTITIONS, 1);

        List<Response> commit = broker.commit("other", 1);
        broker.finishWrite(true);
        broker.finishWrite(true);

        assertThat(errors(commit)).containsExactly(GroupError.NONE);
        assertThat(responses).hasSizeLessThan(20);
        resume(broker);
        assertThat(responses).hasSize(PARTITIONS).hasOnlyElementsOfType(Saved.class);
    }

    @Test
    void shouldConfirmARepeatedSaveOnlyOnceTheFirstIsCommitted() {
        TestCoordinator broker = new TestCoordinator(128 << 20);
        saveAll(broker, 1, 2);

        assertThat(responses).isEmpty();
        resume(broker);
        assertThat(responses).hasSize(2).hasOnlyElementsOfType(Saved.class);
    }

    @Test
    void shouldHoldNoSaveBeyondTheCommitTimeout() {
        TestCoordinator broker = new TestCoordinator(128 << 20);
        saveAll(broker, PARTITIONS, 1);

        broker.loops.advance(TestCoordinator.TIMEOUT);

        assertThat(errors(responses)).hasSize(PARTITIONS).containsOnly(GroupError.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void shouldBoundTheHeldSavesAndGetTheirMemoryBackFromADroppedShard() {
        TestCoordinator broker = new TestCoordinator(16 << 20);
        saveAll(broker, PARTITIONS, 1);
        int refused = responses.size();
        assertThat(errors(responses)).hasSizeBetween(30, 45).containsOnly(GroupError.COORDINATOR_NOT_AVAILABLE);

        broker.elect();
        broker.loops.runAll();
        assertThat(responses).hasSize(PARTITIONS);

        responses.clear();
        saveAll(broker, PARTITIONS, 1);
        assertThat(responses).hasSize(refused);
        assertThat(broker.failures).isEmpty();
    }
}
