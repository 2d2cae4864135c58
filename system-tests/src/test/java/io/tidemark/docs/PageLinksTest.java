package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every relative link in the repository's Markdown pages leads to a file, and its anchor to a heading. */
final class PageLinksTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern FENCED_CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern INLINE_CODE = Pattern.compile("`[^`\n]*`");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.*)$");

    @Test
    void shouldResolveEveryLink() throws IOException {
        List<Path> pages = pagesBelow(ROOT);
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            brokenLinks(page).forEach(link -> broken.add(ROOT.relativize(page) + ": " + link));
        }

        assertThat(pages).contains(ROOT.resolve("README.md"), ROOT.resolve("docs/testing/chaos.md"));
        assertThat(broken).isEmpty();
    }

    @Test
    void shouldFindMissingFilesAndHeadings(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("b.md"), "# Can `it` stop?\n## Twice\n## Twice\n```\n# comment\n```\n");
        Path page = Files.writeString(directory.resolve("a.md"), """
                # Top
                [a](b.md) [b](b.md#can-it-stop) [c](b.md#twice-1) [d](#top) [e](https://example.net) `[f](code)`
                [g](c.md) [h](b.md#comment) [i](#bottom)
                """);

        assertThat(brokenLinks(page)).containsExactly("c.md", "b.md#comment", "#bottom");
    }

    private static List<Path> pagesBelow(Path directory) throws IOException {
        List<Path> pages = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = String.valueOf(entry.getFileName());
                if (name.endsWith(".md")) {
                    pages.add(entry);
                } else if (Files.isDirectory(entry) && !name.startsWith(".") && !name.equals("target")) {
                    pages.addAll(pagesBelow(entry));
                }
            }
        }
        return pages;
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        Matcher link = RELATIVE_LINK.matcher(INLINE_CODE.matcher(prose(page)).replaceAll(""));
        while (link.find()) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            String anchor = link.group(2);
            if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
                broken.add(link.group(1) + (anchor == null ? "" : "#" + anchor));
            }
        }
        return broken;
    }

    /** The anchors that GitHub gives the headings of a page. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        Matcher heading = HEADING.matcher(prose(page));
        while (heading.find()) {
            String slug = heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\w -]", "")
                    .replace(' ', '-');
            String anchor = slug;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = slug + "-" + repeat;
            }
        }
        return anchors;
    }

    private static String prose(Path page) throws IOException {
        return FENCED_CODE.matcher(Files.readString(page)).replaceAll("");
    }
}
