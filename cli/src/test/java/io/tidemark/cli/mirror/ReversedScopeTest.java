package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.LinkScope;
import io.tidemark.model.mirror.MirrorLink;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReversedScopeTest {
    @Test
    void shouldMatchExactlyThousandsOfTopicsWithFewPatterns() {
        List<String> topics = IntStream.range(0, 3_000)
                .mapToObj(number -> "app.orders-" + number)
                .toList();

        MirrorLink.Scope scope = ReversedScope.with(ReversedScope.EMPTY, topics);

        LinkScope compiled = LinkScope.of(scope);
        assertThat(scope.topics()).hasSizeLessThan(50);
        assertThat(topics).allMatch(compiled::hasTopic);
        assertThat(List.of("app-orders-1", "app.orders-3000", "app.orders-")).noneMatch(compiled::hasTopic);
    }

    @Test
    void shouldAddOnlyWhatTheScopeLacks() {
        assertThat(ReversedScope.with(MirrorLink.Scope.of("app.*"), List.of("app.orders", "audit"))
                        .topics())
                .containsExactly("app.*", "audit");
    }
}
