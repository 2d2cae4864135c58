package io.tidemark.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterFileTest {
    @Test
    void shouldReadAnEditedFile(@TempDir Path directory) throws IOException {
        ClusterFile cluster = new ClusterFile();
        cluster.foreignZookeeper = true;
        cluster.brokers.add(new ClusterFile.BrokerEntry());
        cluster.broker(0).pid = 42;
        cluster.write(directory);
        Path file = directory.resolve(ClusterFile.NAME);
        String text = Files.readString(file);

        Files.writeString(file, text.replace("}\n  ]", "},\r\n  ],"), StandardCharsets.UTF_16);
        assertThat(ClusterFile.read(directory, Assertions::fail))
                .usingRecursiveComparison()
                .isEqualTo(cluster);

        Files.writeString(file, text.replace("kafkaBootstrap", "bootstrap"));
        assertThatThrownBy(() -> ClusterFile.read(directory, Assertions::fail))
                .hasMessageContainingAll("appears twice", "(line 3)");
    }
}
