package io.tidemark.cli.support;

import io.tidemark.model.TlsFiles;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The PEM files of a command; without any it speaks plaintext. */
public final class TlsOptions {
    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            defaultValue = "${env:TIDEMARK_TLS_CA:-}",
            description = "use TLS and trust these CAs (PEM); default: TIDEMARK_TLS_CA or the profile, else plaintext")
    private String ca = "";

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            defaultValue = "${env:TIDEMARK_TLS_CERT:-}",
            description = "client certificate (PEM); default: TIDEMARK_TLS_CERT or the profile, else none")
    private String certificate = "";

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            defaultValue = "${env:TIDEMARK_TLS_KEY:-}",
            description =
                    "client private key (PEM); default: TIDEMARK_TLS_KEY or the profile, else read from the --tls-cert file")
    private String key = "";

    /** Empty for plaintext. */
    public Optional<TlsFiles> files() {
        if (ca.isEmpty() && !(certificate.isEmpty() && key.isEmpty())) {
            throw new CommandFailure(ExitCode.USAGE, "--tls-cert and --tls-key need --tls-ca (or TIDEMARK_TLS_CA)");
        }
        try {
            return path(ca).map(trusted -> new TlsFiles(trusted, path(certificate), path(key)));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--tls-ca, --tls-cert, --tls-key: " + e.getMessage());
        }
    }

    private static Optional<Path> path(String name) {
        return name.isEmpty() ? Optional.empty() : Optional.of(Path.of(name));
    }
}
