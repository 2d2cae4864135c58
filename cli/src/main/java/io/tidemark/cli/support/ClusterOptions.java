package io.tidemark.cli.support;

import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.auth.Tokens;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TlsFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How a command reaches the cluster. */
public final class ClusterOptions implements ClusterAccess {
    @Option(
            names = {"-b", "--bootstrap"},
            paramLabel = "HOST:PORT,..",
            defaultValue = "${env:TIDEMARK_BOOTSTRAP:-127.0.0.1:9092}",
            description =
                    "bootstrap brokers, as comma-separated host:port; default: TIDEMARK_BOOTSTRAP or the profile, else 127.0.0.1:9092")
    private String bootstrap = "";

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "15s",
            description = "request timeout, such as 30s, 5m or 2h; default ${DEFAULT-VALUE}")
    private int timeoutSeconds;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private TokenOptions token = new TokenOptions();

    /** Empty if the command sends no bearer token. */
    public Optional<Tokens> tokens() {
        if (token.isGiven() && tls().isEmpty() && !bootstrap().stream().allMatch(ClusterOptions::isLoopback)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "a token is sent without TLS only to brokers on loopback",
                    "add --tls-ca, or --token-file= --oauth-config= to send none");
        }
        return token.tokens();
    }

    private static boolean isLoopback(Endpoint broker) {
        return broker.host().matches("localhost|127(\\.\\d{1,3}){3}|::1");
    }

    /** Empty for plaintext. */
    public Optional<TlsFiles> tls() {
        return tls.files();
    }

    public List<Endpoint> bootstrap() {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String part : bootstrap.split(",", -1)) {
            try {
                endpoints.add(Endpoint.parse(part.trim()));
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "--bootstrap (or TIDEMARK_BOOTSTRAP): " + e.getMessage(),
                        "give brokers as comma-separated host:port");
            }
        }
        return endpoints;
    }

    public Duration timeout() {
        if (timeoutSeconds < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--timeout must be at least 1 second, not " + timeoutSeconds);
        }
        return Duration.ofSeconds(timeoutSeconds);
    }

    @Override
    public String clusterId() {
        return ask("cannot check the cluster id", Admin::clusterId);
    }

    /** Asks an admin, and turns its failure into one that a person can act on. */
    public <T> T ask(String what, Function<Admin, CompletableFuture<T>> question) {
        try (Admin admin = Tidemark.admin(new Admin.Settings(bootstrap(), timeout()), tls(), tokens())) {
            return answer(what, question.apply(admin));
        }
    }

    /** What an admin answers to several questions, with one connection for all. */
    public <T> T talk(Function<Admin, T> conversation) {
        try (Admin admin = Tidemark.admin(new Admin.Settings(bootstrap(), timeout()), tls(), tokens())) {
            return conversation.apply(admin);
        }
    }

    /** Waits for an answer, and turns a failure into one that a person can act on. */
    public <T> T answer(String what, CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof TidemarkException failure ? explain(what, failure) : e;
        }
    }

    /** What a failed request means for the person who made it. */
    public CommandFailure explain(String what, TidemarkException failure) {
        CommandFailure explained = Explanation.of(what, bootstrap, failure);
        boolean broken = List.of(
                        ErrorCode.REQUEST_TIMED_OUT, ErrorCode.UNKNOWN_SERVER_ERROR, ErrorCode.BROKER_NOT_AVAILABLE)
                .contains(failure.error());
        if (!broken) {
            return explained;
        }
        return TlsMismatch.find(what, bootstrap(), tls().isPresent())
                .or(() -> tls().isPresent()
                        ? Optional.empty()
                        : KafkaListenerProbe.find(what, bootstrap().getFirst()))
                .orElseGet(() -> ClosedConnections.addTo(explained, bootstrap()));
    }
}
