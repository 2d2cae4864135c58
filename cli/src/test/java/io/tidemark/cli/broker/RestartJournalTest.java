package io.tidemark.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestartJournalTest {
    @Test
    void shouldSkipAndKeepTheLinesOfANewerVersion(@TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("journal"), List.of("c 1 done", "c 2 verified"));
        RestartJournal journal = new RestartJournal(file, "c");

        journal.resume(Assertions::fail);
        journal.record(2, RestartJournal.Mark.BEGUN);

        assertThat(journal.has(1, RestartJournal.Mark.DONE)).isTrue();
        assertThat(journal.has(2, RestartJournal.Mark.DONE)).isFalse();
        assertThat(Files.readAllLines(file)).containsExactly("c 1 done", "c 2 verified", "c 2 begun");
    }

    @Test
    void shouldReadAnEditedJournal(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(directory.resolve("journal"), "c 1\tdone \r\n\r\n2 done", StandardCharsets.UTF_16);
        RestartJournal journal = new RestartJournal(file, "c");
        List<String> warnings = new ArrayList<>();

        journal.resume(warnings::add);

        assertThat(journal.has(1, RestartJournal.Mark.DONE)).isTrue();
        assertThat(warnings).singleElement().asString().contains("ignoring line 3");
    }
}
