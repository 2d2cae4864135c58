package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.tidemark.model.mirror.MirrorLink.Scope;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class ScopeOptionsTest {
    private static ScopeOptions options(String... words) {
        return CommandLine.populateCommand(new ScopeOptions(), words);
    }

    @Test
    void shouldKeepCommasInPatternsAndEqualsSignsInSubjects() {
        Scope scope = options(
                        "--exclude",
                        "t{1,3}",
                        "--principal",
                        "CN=shop,O=acme=shop",
                        "-c",
                        "cleanup.policy=compact,delete")
                .addedTo(Scope.of("a"), List.of("b", "a"));

        assertThat(scope.topics()).containsExactly("a", "b");
        assertThat(scope.excludedTopics()).containsExactly("t{1,3}");
        assertThat(scope.principals()).containsExactly(entry("CN=shop,O=acme", "shop"));
        assertThat(scope.configs()).containsExactly(entry("cleanup.policy", "compact,delete"));
    }

    @Test
    void shouldRefuseAListOfTopicsWithCommas() {
        assertThatThrownBy(() -> options().addedTo(Scope.of("a"), List.of("b,c|d")))
                .hasMessageContaining("comma");
        assertThatThrownBy(() -> options("--exclude", "b,c").addedTo(Scope.of("a"), List.of()))
                .hasMessageContaining("comma");
        assertThat(options("--groups", "b,c")
                        .addedTo(Scope.of("a"), List.of("[b,c]"))
                        .groups())
                .contains("b,c");
    }

    @Test
    void shouldTakeBackAnExclusion() {
        Scope narrow = options("--exclude", "x", "--exclude", "y").addedTo(Scope.of(".*"), List.of());

        assertThat(options().addedTo(narrow, List.of("x")).excludedTopics()).containsExactly("y");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "=shop", "alice="})
    void shouldRefuseHalfAPair(String pair) {
        assertThatThrownBy(() -> options("--principal", pair).addedTo(Scope.of("a"), List.of()))
                .hasMessageContaining("OLD=NEW");
    }
}
