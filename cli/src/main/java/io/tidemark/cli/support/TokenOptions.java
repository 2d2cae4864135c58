package io.tidemark.cli.support;

import io.tidemark.client.auth.Tokens;
import io.tidemark.client.settings.ClientSettings;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a command gets its bearer token. No option takes a secret itself, because other users can read a command line. */
final class TokenOptions {
    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            defaultValue = "${env:TIDEMARK_TOKEN_FILE:-}",
            description =
                    "authenticate with the bearer token in this file; default: TIDEMARK_TOKEN_FILE or the profile, else none")
    private String tokenFile = "";

    @Option(
            names = "--oauth-config",
            paramLabel = "FILE",
            defaultValue = "${env:TIDEMARK_OAUTH_CONFIG:-}",
            description = "get bearer tokens by the sasl.* keys in this properties file;"
                    + " default: TIDEMARK_OAUTH_CONFIG or the profile, else none")
    private String settingsFile = "";

    /** Shared by all clients of the command, so that the issuer is asked once. */
    private @Nullable Tokens tokens;

    boolean isGiven() {
        return !tokenFile.isEmpty() || !settingsFile.isEmpty();
    }

    /** Waits for the first token, so that a failure to get it is not mistaken for one of the cluster. */
    synchronized Optional<Tokens> tokens() {
        if (tokens == null && isGiven()) {
            Tokens opened = open();
            try {
                opened.current().join();
            } catch (CompletionException e) {
                throw new CommandFailure(
                        ExitCode.CANNOT_CONNECT,
                        String.valueOf(e.getCause() == null ? e : e.getCause().getMessage()),
                        "check " + option() + ", its variable or the profile");
            }
            tokens = opened;
        }
        return Optional.ofNullable(tokens);
    }

    private Tokens open() {
        if (!tokenFile.isEmpty() && !settingsFile.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--token-file and --oauth-config exclude each other",
                    "clear the one of a variable or the profile with --token-file= or --oauth-config=");
        }
        try {
            Path file = Tokens.requireFileName(Path.of(tokenFile + settingsFile));
            if (settingsFile.isEmpty()) {
                return Tokens.fromFile(file);
            }
            ClientSettings settings = new ClientSettings();
            // The file may be that of a Kafka client, whose other keys are not for a command.
            settings.load(file, key -> key.startsWith("sasl."));
            return settings.tokenSource()
                    .orElseThrow(() -> new IllegalArgumentException("sasl.oauthbearer.token.endpoint.url is not set"));
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new CommandFailure(ExitCode.USAGE, option() + ": " + e.getMessage());
        }
    }

    private String option() {
        return settingsFile.isEmpty() ? "--token-file" : "--oauth-config";
    }
}
