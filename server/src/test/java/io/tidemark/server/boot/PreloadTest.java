package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.AppendResult;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.record.BatchValidator;
import io.tidemark.replication.produce.ProduceHandler;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.ProduceApi;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.grpc.ResponseStream;
import io.tidemark.server.grpc.data.ProduceService;
import io.tidemark.wire.internal.v1.ReplicaFetchResponse;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.PartitionProduce;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PreloadTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                PartitionProduce.Builder.class,
                ProduceService.class,
                ResponseStream.class,
                ProduceApi.class,
                FetchApi.class,
                ErrorCodes.class,
                ProduceHandler.class,
                BatchValidator.class,
                AppendResult.Appended.class,
                ReplicaFetchResponse.class
            })
    void shouldWantWhatARecordPasses(Class<?> type) {
        assertThat(Preload.wanted(Stream.of(entryOf(type)))).containsExactly(type.getName());
    }

    // Fails if: a package is moved or renamed, and Preload still names the old one
    @Test
    void shouldNameNothingThatMatchesNoClass() throws Exception {
        List<String> entries = new ArrayList<>();
        for (Class<?> member : Preload.ONE_OF_EACH_JAR) {
            entries.addAll(entriesOf(Path.of(
                    member.getProtectionDomain().getCodeSource().getLocation().toURI())));
        }

        assertThat(Preload.PREFIXES)
                .filteredOn(prefix ->
                        entries.stream().noneMatch(Preload.classesAt(prefix).asMatchPredicate()))
                .isEmpty();
    }

    @Test
    void shouldLeaveTheRestForLater() {
        assertThat(Preload.wanted(Stream.of(
                        entryOf(CreateTopicRequest.class),
                        entryOf(ManualClock.class),
                        "io/tidemark/record/",
                        "io/tidemark/record/package-info.class")))
                .isEmpty();
    }

    /** In a build, a module's classes are in a jar or in a directory. */
    private static List<String> entriesOf(Path source) throws IOException {
        if (Files.isDirectory(source)) {
            try (Stream<Path> files = Files.walk(source)) {
                return files.map(file -> source.relativize(file).toString()).toList();
            }
        }
        try (ZipFile jar = new ZipFile(source.toFile())) {
            return jar.stream().map(ZipEntry::getName).toList();
        }
    }

    private static String entryOf(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }
}
