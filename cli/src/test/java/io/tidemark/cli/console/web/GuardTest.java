package io.tidemark.cli.console.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GuardTest {
    private static final List<String> HOST = List.of("127.0.0.1:8080");

    private final Guard guard = new Guard(8080, "secret");

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:8080", "localhost:8080"})
    void shouldServeItsOwnAddress(String host) {
        assertThat(guard.refusal("/secret/", List.of(host), List.of())).isEmpty();
        assertThat(guard.refusal("/secret/topics", List.of(host), List.of("http://" + host)))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "/topics", "/secret", "/secre/", "/secrets/", "/SECRET/", "/x/secret/"})
    void shouldRefuseAPathWithoutTheTokenAndNotTellIt(String path) {
        assertThat(guard.refusal(path, HOST, List.of()).orElseThrow())
                .contains("token")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "127.0.0.1", "127.0.0.1:8081", "site.test:8080", "localhost:8080.site.test"})
    void shouldRefuseAnotherHost(String host) {
        assertThat(guard.refusal("/secret/", List.of(host), List.of()).orElseThrow())
                .contains("Host");
    }

    @Test
    void shouldRefuseNoHostAndTwo() {
        assertThat(guard.refusal("/secret/", List.of(), List.of())).isPresent();
        assertThat(guard.refusal("/secret/", List.of("127.0.0.1:8080", "site.test"), List.of()))
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "http://site.test", "http://127.0.0.1:8081", "https://127.0.0.1:8080"})
    void shouldRefuseAnotherOrigin(String origin) {
        assertThat(guard.refusal("/secret/", HOST, List.of(origin)).orElseThrow())
                .contains("another site");
        assertThat(guard.refusal("/secret/", HOST, List.of("http://127.0.0.1:8080", origin)))
                .isPresent();
    }

    @Test
    void shouldExpectNoPortWhereABrowserOmitsIt() {
        assertThat(new Guard(80, "secret").refusal("/secret/", List.of("localhost"), List.of("http://localhost")))
                .isEmpty();
    }
}
