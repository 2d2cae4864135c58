package io.tidemark.chaos.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class UndoJournalIT {
    @TempDir
    private Path directory;

    @Test
    void shouldUndoEachChangeOnceTheLatestFirstAndGoOnAfterAFailure() {
        Path notes = directory.resolve("the journal's $notes");
        String noted = " >>" + Shell.quote(notes);
        UndoJournal journal = new UndoJournal(directory.resolve("undo"));
        journal.apply("true", "echo first" + noted);
        Runnable early = journal.apply("true", "echo early" + noted);
        journal.apply("true", "false");
        assertThatThrownBy(() -> journal.apply("exit 7", "echo half-made" + noted))
                .hasMessageContaining("status 7");

        early.run();
        early.run();

        assertThatThrownBy(journal::close).hasMessageContaining("cleanup is incomplete");
        assertThat(notes).hasContent("early\nhalf-made\nfirst");
        assertThat(directory.resolve("undo/change-00000003.sh")).hasContent("false");
        assertThatThrownBy(() -> journal.apply("true", "true")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void shouldSpareALaterProcessWithTheSameId() throws IOException {
        Process stranger = new ProcessBuilder("cat").start();
        try (UndoJournal journal = new UndoJournal(directory.resolve("undo"))) {
            journal.adopt(stranger);
            Shell.run("sed -i 's/started=[0-9]*/started=1/' " + Shell.quote(directory) + "/undo/process-*");
        }

        assertThat(stranger.isAlive()).isTrue();
        assertThat(directory).isEmptyDirectory();
        stranger.destroy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "KILL"})
    void shouldUndoAllWhenTheProcessGroupOfTheHarnessIsSignalled(String signal) throws IOException {
        String java = ProcessHandle.current().info().command().orElseThrow();
        Process harness = new ProcessBuilder(
                        "setsid",
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Harness.class.getName(),
                        directory.toString())
                .start();
        String stopped = harness.inputReader().readLine();
        assertThat(directory.resolve("made")).exists();

        Shell.run("kill -" + signal + " -" + harness.pid());

        await().atMost(Duration.ofSeconds(30))
                .until(() -> directory.resolve("undo").toFile().list().length == 1);
        assertThat(directory.resolve("made")).doesNotExist();
        assertThat(Shell.run("cut -d ' ' -f 3 /proc/" + stopped + "/stat 2>/dev/null || echo gone"))
                .isIn("gone", "Z");
    }

    /** Makes a file and a stopped process outside its own group, prints the id of that, and waits. */
    static final class Harness {
        public static void main(String[] arguments) throws IOException {
            UndoJournal journal = new UndoJournal(Path.of(arguments[0], "undo"));
            String made = Shell.quote(Path.of(arguments[0], "made"));
            journal.apply("touch " + made, "rm " + made);
            Process child = new ProcessBuilder("setsid", "sh", "-c", "echo $$; kill -STOP $$").start();
            journal.adopt(child);
            System.out.println(child.inputReader().readLine());
            System.in.read();
            journal.close();
        }
    }
}
