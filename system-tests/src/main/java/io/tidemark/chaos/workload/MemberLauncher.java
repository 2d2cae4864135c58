package io.tidemark.chaos.workload;

import io.tidemark.chaos.cluster.Distribution;
import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.machine.UndoJournal;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.GroupJournal;
import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.model.Endpoint;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/**
 * Starts the members of groups and of the queue as processes.
 *
 * @param undo kills those that a broken run leaves behind
 */
public record MemberLauncher(
        RunFolder folder, Distribution distribution, UndoJournal undo, Function<ClientKind, List<Endpoint>> bootstrap) {
    /** Those of the journal's group, none of them started yet. */
    GroupMembers members(Class<?> main, GroupJournal journal, Random random) {
        return new GroupMembers(folder, journal, (name, kind) -> launch(main, journal, name, kind), random);
    }

    /** KIP-848 and queues are previews in the Kafka client that the harness is compiled with, so such a member gets the newest client. */
    private static String classPath(MemberKind kind) {
        String own = System.getProperty("java.class.path");
        String newest = System.getProperty(NewestKafkaClient.PROPERTY);
        boolean isPreview = kind == MemberKind.KAFKA_CONSUMER || kind == MemberKind.KAFKA_SHARE;
        return isPreview && newest != null ? newest + File.pathSeparator + own : own;
    }

    private Process launch(Class<?> main, GroupJournal journal, String name, MemberKind kind) {
        MemberMain.Settings settings = new MemberMain.Settings(
                folder.root().toString(),
                journal.startNanos(),
                journal.group(),
                name,
                kind,
                bootstrap.apply(kind == MemberKind.NATIVE ? ClientKind.NATIVE : ClientKind.KAFKA));
        List<String> command = new ArrayList<>(List.of(
                Shell.OWN_SESSION,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // A killed JVM would leave its performance data in /tmp, and the libraries that it unpacked.
                "-XX:-UsePerfData",
                "-Djava.io.tmpdir=" + folder.logs(),
                "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
                "-Dorg.slf4j.simpleLogger.showDateTime=true"));
        command.addAll(distribution.classPathOptions(classPath(kind)));
        command.addAll(List.of(main.getName(), RunFolder.JSON.toJson(settings)));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.logs().resolve(name + ".out").toFile())
                    .start();
            undo.adopt(process);
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name, e);
        }
    }
}
