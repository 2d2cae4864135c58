package io.tidemark.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.LinkProblems.Kind;
import io.tidemark.mirror.LinkProblems.Problem;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LinkProblemsTest {
    private final LinkProblems problems = new LinkProblems();

    @Test
    void shouldReplaceOneKindOfOneLinkAndReturnWhatIsNew() {
        problems.replace("east", Kind.GROUP, new TreeMap<>(Map.of("g", "denied")));
        problems.replace("west", Kind.TOPIC, new TreeMap<>(Map.of("a", "taken")));
        problems.replace("east", Kind.TOPIC, new TreeMap<>(Map.of("a", "taken", "b", "taken")));

        assertThat(problems.replace("east", Kind.TOPIC, new TreeMap<>(Map.of("b", "taken", "c", "taken"))))
                .containsExactly(new Problem("east", Kind.TOPIC, "c", "taken"));
        assertThat(problems.all()).extracting(Problem::subject).containsExactly("b", "c", "g", "a");

        problems.clear("east", Kind.TOPIC, Kind.GROUP);
        assertThat(problems.of("east")).isEmpty();
    }

    @Test
    void shouldBoundAndEscapeWhatASourceChose() {
        SortedMap<String, String> many = new TreeMap<>();
        for (int i = 0; i < 150; i++) {
            many.put("t\n" + i, "x".repeat(10_000));
        }
        problems.replace("east", Kind.ACL, many);

        assertThat(problems.of("east")).hasSize(101).last().returns("and 50 more", Problem::message);
        assertThat(problems.of("east").get(0).subject()).doesNotContain("\n");
        assertThat(problems.of("east").get(0).message()).hasSize(503);
    }
}
