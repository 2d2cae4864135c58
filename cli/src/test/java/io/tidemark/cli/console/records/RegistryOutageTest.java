package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonPrimitive;
import io.tidemark.cli.serde.Decoded;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Searches while the registry is slow or down. */
final class RegistryOutageTest {
    private final MemoryTopic topic = new MemoryTopic();
    private final SlowDecoder decoder = new SlowDecoder(topic);

    private Search search(String parameters) {
        Query query = MemoryTopic.query(parameters, decoder);
        return new Search(query, null, () -> topic.open(query), new ManualClock(), Runnable::run);
    }

    @Test
    void shouldWaitBetweenTurnsAndNeitherSkipNorRepeatARecord() {
        topic.partition(0).add(10).gap(3).add(20);
        topic.partition(3).add(15);

        Findings findings = search("field=id>=0").ask().findings();

        assertThat(findings.matches()).hasSize(45).doesNotHaveDuplicates();
        assertThat(findings.records()).isEqualTo(45);
        assertThat(findings.notes()).isEmpty();
    }

    @Test
    void shouldSearchAgainOnlyOnceTheRegistryIsBack() {
        topic.partition(0).add(20);
        decoder.isDown = true;
        Search search = search("field=id=7");
        assertThat(search.ask().findings().undecoded().leftOut()).isEqualTo(20);
        int reads = topic.reads;
        assertThat(search.ask().phase()).isEqualTo(Search.Phase.DONE);
        assertThat(topic.reads).isEqualTo(reads);

        decoder.isDown = false;
        Findings findings = search.ask().findings();

        assertThat(findings.matches()).extracting(Match::offset).containsExactly(7L);
        assertThat(findings.records()).isEqualTo(20);
        assertThat(findings.notes()).isEmpty();
    }

    @Test
    void shouldFindWhatALiveTailPassedDuringTheOutage() {
        topic.partition(0).add(5);
        Query query = MemoryTopic.query("from=tail&field=id>=0", decoder);
        Reading reading = new Reading(query, null);
        Source source = topic.open(query);
        Runnable catchUp = () -> IntStream.range(0, 20).forEach(step -> reading.step(source, () -> true));
        for (boolean isDown : List.of(false, true, false)) {
            catchUp.run();
            decoder.isDown = isDown;
            topic.partition(0).add(1);
        }
        catchUp.run();

        assertThat(reading.findings().matches()).extracting(Match::offset).containsExactly(7L, 6L, 5L);
    }

    @Test
    void shouldKeepOnlyTheStartOfADecodedValueAndOfAProbe() {
        ByteBuffer large = ByteBuffer.allocate(1 << 20);
        String text = "x".repeat(1 << 20);

        Shown shown = Shown.of(large, new Decoded.Value(new JsonPrimitive(text), text), 8);
        LogRecord probe = Decoders.probe(new LogRecord(0, 0, large, large, List.of(new Header("id", large))));

        assertThat(shown.format()).hasSizeLessThan(1_000);
        assertThat(List.of(
                        shown.preview().head(),
                        probe.key(),
                        probe.value(),
                        probe.headers().get(0).value()))
                .allMatch(bytes -> bytes.array().length <= 32);
    }
}
