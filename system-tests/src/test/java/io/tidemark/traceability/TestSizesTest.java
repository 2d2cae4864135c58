package io.tidemark.traceability;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each test runs in {@code ./test}, {@code ./test --all} or {@code ./test --long all}. The first two divide the classes named {@code *Test}
 * and {@code *IT} between them, except for what is tagged {@code slow} or {@code netns}.
 */
final class TestSizesTest {
    private static final Path ROOT = Path.of("..");
    private static final List<TestSource> SOURCES = new ArrayList<>();

    @BeforeAll
    static void readSources() throws IOException {
        for (Path tests : testDirectories()) {
            try (Stream<Path> files = Files.walk(tests)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    String name = file.getFileName().toString().replace(".java", "");
                    SOURCES.add(new TestSource(name, Files.readString(file)));
                }
            }
        }
    }

    private static List<Path> testDirectories() throws IOException {
        try (Stream<Path> modules = Files.list(ROOT)) {
            return modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }

    @Test
    void shouldBuildEveryModuleThatHasTests() throws IOException {
        String pom = Files.readString(ROOT.resolve("pom.xml"));

        assertThat(testDirectories())
                .isNotEmpty()
                .allSatisfy(tests -> assertThat(pom).contains("<module>" + tests.getName(1) + "</module>"));
    }

    @Test
    void shouldFindNoTestThatNoSizeRuns() {
        List<TestSource> parents =
                SOURCES.stream().filter(TestSource::isAbstract).toList();
        List<TestSource> related = SOURCES.stream()
                .filter(each ->
                        each.isAbstract() || parents.stream().anyMatch(parent -> each.extendsClass(parent.name())))
                .toList();

        assertThat(SOURCES).extracting(TestSource::name).contains("TestSizesTest", "LogCrashIT");
        assertThat(SOURCES.stream()
                        .flatMap(each -> each.problems(related).stream().map(problem -> each.name() + ": " + problem)))
                .isEmpty();
    }

    @Test
    void shouldHaveALongPartForEachTaggedClass() throws Exception {
        Process test = new ProcessBuilder(ROOT.resolve("test").toString(), "--long", "list")
                .redirectErrorStream(true)
                .start();
        String table = new String(test.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        List<String> parts = table.lines().map(row -> row.split(" ", 2)[0]).toList();

        assertThat(test.waitFor()).as(table).isZero();
        assertThat(parts).doesNotHaveDuplicates().contains("upgrade", "seeds", "deploy-ensemble");
        assertThat(SOURCES.stream()
                        .filter(TestSource::isLong)
                        .map(TestSource::name)
                        .filter(name -> !parts.contains(name)))
                .as("the classes that the part upgrade runs")
                .containsExactlyInAnyOrder("RollingUpgradeIT", "TransactionalUpgradeIT", "ReleasedFollowerIT");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '\'',
            value = {
                "LogTests, final class LogTests {|    @Test|    void a() {}, neither Test nor IT",
                "Base, abstract class Base {|    @Test|    void a() {}, no class extends it",
                "Child, final class Child extends Parent {}, neither Test nor IT",
                "LogTest, final class LogTest {|    @Test|    @Disabled|    void a() {}, @Disabled",
                "LogTest, @EnabledIf(\"x\")|final class LogTest {|    @Test|    void a() {}, @EnabledIf",
                "LogTest, final class LogTest {|    @Test|    private void a() {}, private or static",
                "LogTest, final class LogTest {|    @Test|    @Tag(\"nightly\")|    void a() {}, is unknown",
                "Parent, @Tag(\"slow\")|abstract class Parent {}, subclasses",
                "LogTest, final class LogTest {|    class Inner {|        @Test|        void a() {}|    }, Inner is not @Nested"
            })
    void shouldSayWhyATestWouldNotRun(String name, String lines, String problem) {
        TestSource parent = new TestSource("Parent", "abstract class Parent {\n    @Test\n    void a() {}\n}");

        assertThat(new TestSource(name, lines.replace('|', '\n')).problems(List.of(parent)))
                .singleElement()
                .asString()
                .contains(problem);
    }
}
