package io.tidemark.cli.user;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Terminals;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.runtime.Randomness;
import io.tidemark.text.TextFile;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a password comes from, and how it is hashed. It is never an argument, which other users of the host could see. */
final class PasswordOptions {
    private static final int MAX_BYTES = 1_024;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "read the password from this file; default: prompt on a terminal")
    private @Nullable Path file;

    @Option(
            names = "--password-stdin",
            description = "read the password from standard input; default: prompt on a terminal")
    private boolean stdin;

    @Option(
            names = "--mechanism",
            split = ",",
            paramLabel = "NAME",
            description = "SCRAM-SHA-256 or SCRAM-SHA-512; PLAIN works with either; default: both")
    private List<String> mechanisms = List.of("SCRAM-SHA-256", "SCRAM-SHA-512");

    @Option(
            names = "--iterations",
            paramLabel = "N",
            description = "hash iterations, from 4096 to 16384; default: 4096")
    private int iterations = ScramCredential.MIN_ITERATIONS;

    /** Checks the options, then reads the password and hashes it. */
    List<ScramCredential> credentials(Randomness randomness) {
        List<ScramMechanism> chosen = mechanisms.stream()
                .map(name -> ScramMechanism.named(name.toUpperCase(Locale.ROOT))
                        .orElseThrow(() -> usage("--mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512")))
                .distinct()
                .toList();
        try {
            ScramCredential.checkIterations(iterations);
        } catch (IllegalArgumentException e) {
            throw usage("--" + e.getMessage());
        }
        if (file != null && stdin) {
            throw usage("--password-file and --password-stdin cannot be combined");
        }
        String password = file != null || stdin ? read() : prompt();
        check(password);
        return chosen.stream()
                .map(each -> ScramCredential.ofPassword(each, password.toCharArray(), iterations, randomness))
                .toList();
    }

    /** Refuses what an editor may have added unseen, because no client would send it. */
    private static void check(String password) {
        if (!password.matches("[^\\r\\n]+") || password.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw usage("the password must be one line of 1 to " + MAX_BYTES + " bytes");
        }
        if (password.matches("(?s)[\\s\\p{Z}].*|.*[\\s\\p{Z}]|.*[\\p{Cc}\\ufeff].*")) {
            throw usage("the password must not start or end with white space, or contain control characters");
        }
    }

    private String read() {
        try (InputStream in = file == null ? System.in : Files.newInputStream(file)) {
            // Room for UTF-32, a byte order mark and some line ends.
            TextFile text = TextFile.read(in, 8 * MAX_BYTES);
            if (text.isGuessed()) {
                throw usage(
                        "the password is not Unicode text, and a guess at its charset could set another password; save it as UTF-8");
            }
            return text.text().replaceAll("\\A\\n+|\\n+\\z", "");
        } catch (TextFile.MalformedException e) {
            throw usage("cannot read the password: " + e.getMessage());
        } catch (IOException e) {
            // The path is not shown: it may be the password itself, given by mistake.
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "cannot read the password: " + e.getClass().getSimpleName(),
                    "--password-file takes the path of a readable file");
        }
    }

    @SuppressWarnings(
            "SystemConsoleNull") // With some providers there is a console without a terminal, so both are checked.
    private static String prompt() {
        Console console = System.console();
        if (console == null || !Terminals.current().input()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "cannot prompt for the password without a terminal",
                    "use --password-file or --password-stdin");
        }
        char[] typed = console.readPassword("Password: ");
        if (typed == null || !Arrays.equals(typed, console.readPassword("Repeat the password: "))) {
            throw new CommandFailure(ExitCode.FAILED, "the passwords do not match");
        }
        return new String(typed);
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
