package io.tidemark.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestartJournalTest {
    @Test
    void shouldSkipAndKeepTheLinesOfANewerVersion(@TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("journal"), List.of("c 1 done", "c 2 verified"));
        RestartJournal journal = new RestartJournal(file, "c");

        journal.resume();
        journal.record(2, RestartJournal.Mark.BEGUN);

        assertThat(journal.has(1, RestartJournal.Mark.DONE)).isTrue();
        assertThat(journal.has(2, RestartJournal.Mark.DONE)).isFalse();
        assertThat(Files.readAllLines(file)).containsExactly("c 1 done", "c 2 verified", "c 2 begun");
    }
}
