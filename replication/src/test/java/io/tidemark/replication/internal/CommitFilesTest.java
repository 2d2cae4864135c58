package io.tidemark.replication.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.SimDisk;
import io.tidemark.model.TopicId;
import io.tidemark.model.internal.InheritedCommit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class CommitFilesTest {
    private static final Path FIRST = Path.of("/a");
    private static final Path SECOND = Path.of("/b");

    @Test
    void shouldReadTheLatestEntryOfTheCopiesThatAreSound() throws IOException {
        SimDisk disk = new SimDisk();
        disk.createDurableDirectory(FIRST);
        disk.createDurableDirectory(SECOND);
        CommitFiles both = new CommitFiles(disk, List.of(FIRST, SECOND));
        assertThat(both.read()).isEmpty();
        both.write(commitIn(5));
        new CommitFiles(disk, List.of(FIRST)).write(commitIn(8));
        assertThat(both.read()).isEqualTo(commitIn(8));

        Path file = FIRST.resolve(CommitFiles.FILE_NAME);
        for (int position = 0; position < disk.size(file); position++) {
            disk.corrupt(file, position, 1);
            assertThat(both.read()).as("a bit of byte %d", position).isEqualTo(commitIn(5));
            disk.corrupt(file, position, 1);
        }
    }

    private static SortedMap<CommitFiles.Key, InheritedCommit> commitIn(int leaderEpoch) {
        return new TreeMap<>(
                Map.of(new CommitFiles.Key(new TopicId(7, 7), 3), new InheritedCommit(leaderEpoch, 2, 1L << 40)));
    }
}
