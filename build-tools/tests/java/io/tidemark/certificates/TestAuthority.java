package io.tidemark.certificates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A certificate authority made by the distribution's {@code certs.sh}, for the tests of any module. */
public record TestAuthority(Path directory) {
    private static final Path SCRIPT = Path.of("..", "deploy", "src", "main", "dist", "bin", "certs.sh");

    public static TestAuthority in(Path directory) {
        TestAuthority authority = new TestAuthority(directory);
        authority.run(1, "ca");
        return authority;
    }

    public Path ca() {
        return directory.resolve("ca.crt");
    }

    public Path broker(int id) {
        return run(1, "broker", Integer.toString(id), "127.0.0.1");
    }

    public Path client(String name) {
        return run(1, "client", name);
    }

    /** Answers the file that was written; a certificate for 0 days has expired already. */
    public Path run(int days, String verb, String... arguments) {
        ProcessBuilder command = new ProcessBuilder("bash", SCRIPT.toString(), verb, directory.toString());
        command.command().addAll(List.of(arguments));
        command.environment().put("DAYS", Integer.toString(days));
        try {
            Process process = command.redirectErrorStream(true).start();
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.onExit().join().exitValue() != 0) {
                throw new IllegalArgumentException(printed);
            }
            return Path.of(printed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The lines of the private key with which a file of {@code certs.sh} begins. */
    public static List<String> secretsOf(Path pem) throws IOException {
        return Files.readAllLines(pem).stream()
                .skip(1)
                .takeWhile(line -> !line.startsWith("-----"))
                .toList();
    }
}
