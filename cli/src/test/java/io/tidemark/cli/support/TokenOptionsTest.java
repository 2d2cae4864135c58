package io.tidemark.cli.support;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class TokenOptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -b 127.0.0.1:1,broker.example.net:1 --token-file token | without TLS only to brokers on loopback
            --token-file token --oauth-config settings             | exclude each other
            --token-file missing                                   | cannot read the token file missing
            --oauth-config missing                                 | cannot read missing
            --token-file eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2ln   | not a token
            --oauth-config eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2ln | not a token
            """)
    void shouldFailBeforeItConnectsAndQuoteNoToken(String arguments, String message) {
        ClusterOptions cluster = CommandLine.populateCommand(new ClusterOptions(), arguments.split(" "));

        assertThatThrownBy(cluster::tokens)
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("eyJ");
    }
}
