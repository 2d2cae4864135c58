package io.tidemark.cli.reassign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.CommandFailure;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** OPERATIONS 1.3: the plan file, ours and Kafka's. */
final class PlanFileTest {
    private static final TopicPartition NAME = new TopicPartition("t", 0);
    private static final ClusterLayout.Partition PARTITION = new ClusterLayout.Partition(
            new TopicId(1, 2),
            NAME,
            new Metadata.Partition(0, 1, 0, 5, List.of(1, 2), List.of(1, 2), List.of(), 1, List.of(), List.of()),
            Map.of(),
            "");
    private static final ClusterLayout LAYOUT =
            new ClusterLayout("c", new TreeMap<>(), new TreeMap<>(Map.of(NAME, PARTITION)));
    private static final PartitionMove MOVE = PARTITION.moveTo(List.of(3, 2));

    @TempDir
    private Path directory;

    private Plan read(String text) throws IOException {
        return PlanFile.read(Files.writeString(directory.resolve("plan.json"), text), LAYOUT);
    }

    @Test
    void shouldReadWhatItWrote() throws IOException {
        Plan plan = new Plan(
                "c",
                List.of(new Plan.Move(MOVE, 1L << 40, "why")),
                List.of(new Plan.Problem(new TopicPartition("u", 1), "why not")),
                3);

        assertThat(read(PlanFile.text(PlanFile.json(plan)))).isEqualTo(plan);
    }

    @Test
    void shouldReadAndWriteKafkasFormat() throws IOException {
        String kafka = "{\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0,\"replicas\":[3,2]}]}";

        Plan plan = read(kafka.replace("[3,2]", "[3,2],\"log_dirs\":[\"any\",\"any\"]"));

        assertThat(plan.moves()).extracting(Plan.Move::move).containsExactly(MOVE);
        assertThat(PlanFile.kafkaJson(plan)).hasToString(kafka);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '' | .formatVersion is missing
            {"version":1, | malformed JSON at line 1 column 14
            {"formatVersion":2} | its version is 2
            {"formatVersion":1,"clusterId":"d","moves":[],"unsatisfiable":[],"deferred":0} | is for cluster d, and this is c
            {"version":1,"partitions":{}} | .partitions must be a list
            {"version":1,"partitions":[null]} | .partitions[0].topic is missing
            {"version":1,"partitions":[{T0:[1,2.5]}]} | .partitions[0].replicas[1] must be a whole number
            {"version":1,"partitions":[{T0:[4294967297]}]} | .partitions[0].replicas[0] is too large
            {"version":1,"partitions":[{T0:[1],"log_dirs":["/d"]}]} | log_dirs must all be "any"
            {"version":1,"partitions":[{T0:[1]},{T0:[2]}]} | t/0 is in it twice
            """)
    void shouldSayWhatIsWrongAndWhere(String text, String message) {
        assertThatThrownBy(() -> read(text.replace("T0", "\"topic\":\"t\",\"partition\":0,\"replicas\"")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll("plan.json", message);
    }
}
