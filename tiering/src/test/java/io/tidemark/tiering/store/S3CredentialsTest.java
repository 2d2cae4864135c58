package io.tidemark.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class S3CredentialsTest {
    @TempDir
    Path directory;

    private S3Credentials read(String lines) throws IOException {
        return S3Credentials.read(Files.writeString(directory.resolve("keys"), lines.replace('|', '\n')));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "aws_access_key_id=ID|aws_secret_access_key=a/b+#c=",
                "\ufeff[default]\r|aws_access_key_id = ID # ours\r|region = eu-west-1\r|aws_secret_access_key = a/b+#c=\u00a0\r",
                "[other]|aws_access_key_id=X|aws_session_token=T|[default]|aws_access_key_id=ID|aws_secret_access_key=a/b+#c=",
                "; only one|[profile tier]|access_key: ID|secret_key: 'a/b+#c='",
                "export AWS_ACCESS_KEY_ID=\"ID\"|export AWS_SECRET_ACCESS_KEY=\"a/b+#c=\"|AWS_SESSION_TOKEN="
            })
    void shouldReadTheUsualForms(String lines) throws IOException {
        S3Credentials read = read(lines);

        assertThat(read).isEqualTo(new S3Credentials("ID", "a/b+#c=", ""));
        assertThat(read.toString()).doesNotContain("a/b");
    }

    @ParameterizedTest
    @CsvSource({
        "aws_access_key_id=ID|hidden, line 2: expected key=value",
        "ID:hidden, it has no aws_access_key_id",
        "aws_access_key_id=hidden, it has no aws_secret_access_key",
        "aws_access_key_id=ID aws_secret_access_key=hidden, line 1: the value has a space",
        "aws_access_key_id=ID|aws_secret_access_key=\"hidden, line 2: the value has",
        "aws_access_key_id=ID|aws_access_key_id=hidden, line 2: an earlier line",
        "[a]|aws_access_key_id=ID|[b]|aws_secret_access_key=hidden, none is [default]"
    })
    void shouldNameTheFaultAndQuoteNothing(String lines, String cause) {
        assertThatIOException()
                .isThrownBy(() -> read(lines))
                .withMessageContainingAll(cause, directory.toString())
                .withMessageNotContaining("hidden");
    }

    @Test
    void shouldSayThatTheFileIsMissing() {
        assertThatIOException()
                .isThrownBy(() -> S3Credentials.read(directory.resolve("none")))
                .withMessageEndingWith("none: there is no such file");
    }
}
