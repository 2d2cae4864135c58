package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.text.TextFile;
import io.tidemark.text.internal.TokenFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;

/** The secret for a registry. No message quotes its file, nor the file's name, in place of which a secret may have been typed. */
final class RegistryCredentials {
    private static final int MAX_BYTES = 64 << 10;

    private final Scheme scheme;
    private final Path file;
    private final String first;

    /** Of HTTP authentication. */
    enum Scheme {
        BASIC("--registry-basic-file"),
        BEARER("--registry-token-file");

        final String option;

        Scheme(String option) {
            this.option = option;
        }
    }

    RegistryCredentials(Scheme scheme, Path file) throws IOException {
        this.scheme = scheme;
        this.file = file;
        this.first = read();
    }

    /** The value of the Authorization header. The file is read again, because tokens expire; a pipe can be read only once. */
    String header() throws IOException {
        return Files.isRegularFile(file) ? read() : first;
    }

    private String read() throws IOException {
        try {
            return scheme == Scheme.BASIC ? "Basic " + userAndPassword() : "Bearer " + TokenFile.read(file);
        } catch (FileSystemException e) {
            throw failure(e instanceof NoSuchFileException ? "there is no such file" : "it cannot be read");
        } catch (IOException e) {
            throw failure(String.valueOf(e.getMessage()));
        }
    }

    private String userAndPassword() throws IOException {
        TextFile content = TextFile.read(file, MAX_BYTES);
        String line = content.text().strip();
        if (content.isGuessed() || !line.matches("[^:\\p{C}]+:\\P{C}+")) {
            throw new IOException("it does not hold user:password on one line, in UTF-8");
        }
        return Base64.getEncoder().encodeToString(line.getBytes(UTF_8));
    }

    private IOException failure(String problem) {
        return new IOException(scheme.option + " (or the profile): " + problem);
    }
}
