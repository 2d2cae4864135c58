package io.tidemark.cli.reassign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The plan file, ours and Kafka's. */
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

    private static final String KAFKA =
            "{\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0,\"replicas\":[3,2]}]}";

    private final List<String> notes = new ArrayList<>();

    @TempDir
    private Path directory;

    private Plan read(String text) throws IOException {
        return PlanFile.read(Files.writeString(directory.resolve("plan.json"), text), LAYOUT, notes::add);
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
        Plan plan = read(KAFKA.replace("[3,2]", "[3,2],\"log_dirs\":[\"any\",\"any\"]"));

        assertThat(plan.moves()).extracting(Plan.Move::move).containsExactly(MOVE);
        assertThat(PlanFile.kafkaJson(plan)).hasToString(KAFKA);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '' | .formatVersion is missing
            {"version":1, | malformed JSON at line 1 column 14
            {"formatVersion":2} | .formatVersion is 2
            {"formatVersion":1,"clusterId":"d","moves":[],"unsatisfiable":[],"deferred":0} | is for cluster d, but this cluster is c
            {"version":1,"partitions":{}} | .partitions must be a list
            {"version":1,"partitions":[null]} | .partitions[0].topic is missing
            {"version":1,"partitions":[{T0:[1,2.5]}]} | .partitions[0].replicas[1] must be a non-negative integer
            {"version":1,"partitions":[{T0:[4294967297]}]} | .partitions[0].replicas[0] is too large
            {"version":1,"partitions":[{T0:[1],"log_dirs":["/d"]}]} | log_dirs must all be "any"
            {"version":1,"partitions":[{T0:[1]},{T0:[2]}]} | t/0 is listed twice
            """)
    void shouldSayWhatIsWrongAndWhere(String text, String message) {
        assertThatThrownBy(() -> read(text.replace("T0", "\"topic\":\"t\",\"partition\":0,\"replicas\"")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll("plan.json", message);
    }

    // Fails if: the name of the file does not choose YAML, or the reader takes a name for a number or a truth.
    @ParameterizedTest
    @ValueSource(strings = {"plan.yaml", "plan.YML"})
    void shouldReadTheYamlThatItWrote(String name) throws IOException {
        Plan plan = new Plan(
                "c",
                List.of(new Plan.Move(MOVE, 1L << 40, "why: \"so\" # é")),
                List.of(new Plan.Problem(new TopicPartition("1e3", 1), "no")),
                3);

        String text = PlanFile.textFor(Path.of(name), PlanFile.json(plan));

        assertThat(text).startsWith("---\nformatVersion: 1\n");
        assertThat(read(text)).isEqualTo(plan);
        assertThat(PlanFile.textFor(Path.of(name + ".json"), PlanFile.json(plan)))
                .startsWith("{");
    }

    // Fails if: scalars are given types, so that 007 is the topic 7.
    @Test
    void shouldReadYamlAsPeopleWriteIt() throws IOException {
        Plan plan = read("""
                # reviewed
                version: 1
                partitions:
                - topic: t
                  partition: 0
                  replicas: [3, 2] # off broker 1
                - {topic: 007, partition: 0, replicas: [1]}
                - {topic: null, partition: 0, replicas: [1]}
                """);

        assertThat(plan.moves().get(0).move()).isEqualTo(MOVE);
        assertThat(plan.moves())
                .extracting(each -> each.move().partition().topic())
                .containsExactly("t", "007", "null");
    }

    // Fails if: a check of YamlTree is dropped, or lines are counted from 0.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            partitions: [/ | malformed YAML at line 3
            partitions: a: b | malformed YAML at line 2: mapping values are not allowed
            partitions:/- BELL | malformed YAML at line 3: a non-printable character
            partitions:/- topic: t/  partition: x | .partitions[0].partition must be a non-negative integer (line 4)
            partitions:/- topic: t/  partition: 0 | .partitions[0].replicas is missing (line 3)
            partitions:/- topic: t/  topic: u | the key "topic" appears twice, first on line 3 (line 4)
            a: &a []/partitions: *a | aliases are not supported (line 3)
            [a]: b | a key must be a scalar (line 2)
            partitions: []/---/partitions: [] | multiple documents are not supported (line 3)
            partitions: !!java.io.File x | .partitions must be a list (line 2)
            """)
    void shouldSayInWhichLineYamlIsWrong(String lines, String message) {
        assertRefused("version: 1\n" + lines.replace('/', '\n').replace("BELL", "\u0007"), message);
    }

    @Test
    void shouldTakeTheProposalOfKafkasGenerate() throws IOException {
        String output = "Current partition replica assignment\n" + KAFKA.replace("3,2", "1,2")
                + "\n\nProposed partition reassignment configuration\n" + KAFKA + "\n";
        Path file =
                Files.writeString(directory.resolve("saved"), output.replace("\n", "\r\n"), StandardCharsets.UTF_16);

        assertThat(PlanFile.read(file, LAYOUT, notes::add).moves())
                .extracting(Plan.Move::move)
                .containsExactly(MOVE);
        assertThat(notes).singleElement().asString().contains("\"Proposed\" block", "(line 4)");
        assertRefused(output.replace("3,2", "3,x"), "must be a non-negative integer (line 5)");
        assertRefused(output + output, "a second proposal; keep one (line 9)");
    }

    @Test
    void shouldReadKafkasTopicListButNotAsAPlan() throws IOException {
        assertThatThrownBy(() -> read("{\"topics\":[{\"topic\":\"t\"},{\"topic\":\"u\"}],\"version\":1}"))
                .hasMessageContaining("Kafka's list of topics")
                .isInstanceOfSatisfying(
                        CommandFailure.class, e -> assertThat(e.next()).contains("reassign plan GOAL --topics-file"));
        assertThat(PlanFile.topics(directory.resolve("plan.json"), notes::add)).containsExactly("t", "u");
    }

    @Test
    void shouldWarnOfEditsThatHaveNoEffect() throws IOException {
        String text = PlanFile.text(PlanFile.json(new Plan("c", List.of(new Plan.Move(MOVE, 1, "why")), List.of(), 0)));
        read(text.replaceFirst("\\{", "{\"createdAt\":\"now\",\"command\":\"reassign plan\","));
        assertThat(notes).isEmpty();

        read(text.replace("\"adding\":[3]", "\"adding\":[4],\"throttle\":1"));

        assertThat(notes).hasSize(2);
        assertThat(notes.get(0)).contains("unknown key \"throttle\"", "(line 5)");
        assertThat(notes.get(1)).endsWith(".moves[0].adding is ignored: \"from\" and \"to\" make it [3] (line 5)");
    }

    // Fails if: a bound of YamlTree is below what the planner may write.
    @Test
    void shouldReadTheLargestPlanAsYaml() throws IOException {
        List<Plan.Move> moves = IntStream.range(0, ReassignmentSpec.MAX_MOVES)
                .mapToObj(number -> new TopicPartition("t".repeat(249), number))
                .map(name ->
                        new PartitionMove(MOVE.topicId(), name, 1, List.of(1, 2, 3, 4, 5), List.of(6, 7, 8, 9, 10)))
                .map(move -> new Plan.Move(move, 1L << 40, "balance replicas"))
                .toList();
        Plan plan = new Plan("c", moves, List.of(), 0);

        assertThat(read(PlanFile.textFor(Path.of("plan.yaml"), PlanFile.json(plan))))
                .isEqualTo(plan);
    }

    private void assertRefused(String text, String message) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll("plan.json", message);
    }
}
