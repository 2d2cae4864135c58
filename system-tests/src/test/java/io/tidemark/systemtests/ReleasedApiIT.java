package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.JavadocLikePackageFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What programs use of each release is still there: Java classes, gRPC services, Kafka API versions, command-line options, settings
 * and metrics.
 */
final class ReleasedApiIT {
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath();
    private static final Path HOME = Path.of(System.getProperty("tidemark.home"));
    private static final String PROTOS = "proto/src/main/protobuf";
    private static final String KAFKA_PAGE = "docs/kafka.md";
    private static final Pattern COMMAND_OR_OPTION = Pattern.compile("function _picocli_(\\w+)\\(|'(--?\\w[\\w-]*)'");
    private static final Pattern OPTION_ROW = Pattern.compile("(?m)(?:^|')(tidemark[\\w -]*):(-[\\w-]+):");
    private static final Pattern FIRST_CELL = Pattern.compile("^\\| (`.*?) \\|", Pattern.MULTILINE);
    private static final Pattern KAFKA_API_ROW = Pattern.compile("(?m)^\\| (\\d+) \\| (\\w+) \\| (\\d+)-(\\d+) \\|");
    private static final Pattern NAME = Pattern.compile("`([\\w./]+)");

    @TempDir
    private Path scratch;

    @ParameterizedTest
    @EnumSource
    void shouldKeepThePublicJavaApi(Release release) throws IOException {
        List<JApiClass> broken = incompatibleClasses(release, release.libraries(), release.libraries());

        assertThat(broken)
                .withFailMessage(() -> {
                    Options options = Options.newDefault();
                    options.setOutputOnlyModifications(true);
                    // The report omits a class whose visible members are unchanged.
                    return broken.stream().map(ReleasedApiIT::describe).toList() + "\n"
                            + new StdoutOutputGenerator(options, new ArrayList<>(broken)).generate();
                })
                .isEmpty();
    }

    @Test
    void shouldNoticeARemovedClass() throws IOException {
        assertThat(incompatibleClasses(Release.SECOND, List.of("client", "testkit"), List.of("replication")))
                .extracting(JApiClass::getFullyQualifiedName)
                .contains("io.tidemark.client.producer.Producer", "io.tidemark.testkit.TidemarkCluster");
    }

    @ParameterizedTest
    @EnumSource(names = {"FIRST", "SECOND"})
    void shouldExemptNothingOfTheFirstTwoReleases(Release release) throws IOException {
        assertThat(InternalPackages.of(release.sources(), release.libraries())).isEmpty();
    }

    /** No class of these modules is in testkit, so each one that is compared counts as removed. */
    @Test
    void shouldExemptOnlyTheInternalPackages() throws IOException {
        List<String> modules = List.of("proto", "broker-core", "replication");

        assertThat(InternalPackages.of(Release.THIRD.sources(), Release.THIRD.libraries()))
                .containsExactly(
                        "io.tidemark.core.buffer.internal",
                        "io.tidemark.core.config.internal",
                        "io.tidemark.core.log.internal",
                        "io.tidemark.core.runtime.internal",
                        "io.tidemark.model.internal",
                        "io.tidemark.replication.fetch.internal",
                        "io.tidemark.replication.internal",
                        "io.tidemark.replication.internal.tier",
                        "io.tidemark.runtime.internal",
                        "io.tidemark.text.internal");
        assertThat(incompatibleClasses(Release.THIRD, modules, List.of("testkit")))
                .extracting(ReleasedApiIT::packageOf)
                .contains(
                        "io.tidemark.core.buffer",
                        "io.tidemark.core.config",
                        "io.tidemark.core.log",
                        "io.tidemark.core.runtime",
                        "io.tidemark.model",
                        "io.tidemark.replication.fetch",
                        "io.tidemark.runtime",
                        "io.tidemark.text")
                .noneMatch(name -> name.contains(".internal"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheProtoFiles(Release release) throws Exception {
        assertThat(breakingChanges(release, REPOSITORY.resolve(PROTOS))).isEmpty();
    }

    @Test
    void shouldNoticeARenumberedField() throws Exception {
        Path released = Release.FIRST.sources().resolve(PROTOS);
        try (Stream<Path> files = Files.walk(released)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = scratch.resolve(released.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file).replace("int32 port = 2;", "int32 port = 9;"));
            }
        }

        assertThat(breakingChanges(Release.FIRST, scratch)).contains("\"port\"");
    }

    /** DifferentialIT holds this page to what a broker advertises, in the release as here. The first release serves none. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FIRST")
    void shouldKeepEveryKafkaApiVersion(Release release) throws IOException {
        List<String> released = kafkaVersions(release.sources().resolve(KAFKA_PAGE));

        assertThat(released).contains("0 Produce v0", "0 Produce v7", "0 Produce v12", "69 ConsumerGroupDescribe v1");
        assertThat(kafkaVersions(REPOSITORY.resolve(KAFKA_PAGE))).containsAll(released);
    }

    @Test
    void shouldReadNoKafkaApiVersionOutsideARange() throws IOException {
        assertThat(kafkaVersions(Release.SECOND.sources().resolve(KAFKA_PAGE)))
                .contains("0 Produce v12", "1 Fetch v4")
                .doesNotContain("0 Produce v13", "1 Fetch v3");
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepEveryCommandAndOption(Release release) {
        List<String> released = options(new CommandLine(release.distribution(), scratch));

        assertThat(released).contains("tidemark_topic_create --partitions");
        assertThat(options(new CommandLine(scratch))).containsAll(released);
    }

    /** Other tests hold these pages to the code, in the release as here. */
    @ParameterizedTest
    @ValueSource(strings = {"docs/configuration.md", "docs/metrics.md"})
    void shouldKeepEverySettingMetricAndHttpRoute(String page) throws IOException {
        for (Release release : Release.values()) {
            List<String> released = namesInTables(release.sources().resolve(page));

            assertThat(released).hasSizeGreaterThan(50);
            assertThat(namesInTables(REPOSITORY.resolve(page)))
                    .as("%s", release)
                    .containsAll(released);
        }
    }

    private static List<JApiClass> incompatibleClasses(
            Release release, List<String> releasedModules, List<String> currentModules) throws IOException {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(classPath(release.distribution()));
        options.setNewClassPath(classPath(HOME));
        // Generated stubs gain abstract methods with each new field; buf judges their sources instead.
        options.getFilters().getExcludes().add(new JavadocLikePackageFilter("io.tidemark.wire", false));
        List<JApiClass> visible = new JarArchiveComparator(options)
                .compare(archives(release.distribution(), releasedModules), archives(HOME, currentModules));
        Set<String> names =
                visible.stream().map(JApiClass::getFullyQualifiedName).collect(Collectors.toSet());
        Set<String> exempt = InternalPackages.of(release.sources(), release.libraries());
        return visible.stream()
                .filter(type -> !exempt.contains(packageOf(type)))
                // No program uses a class that the release lacks, yet japicmp faults a new SortedMap for its inherited
                // reversed().
                .filter(type -> type.getChangeStatus() != JApiChangeStatus.NEW)
                // A type in an interface is public even where the outermost class is not, and no program can name it.
                .filter(type -> names.contains(type.getFullyQualifiedName().split("\\$", -1)[0]))
                .filter(type -> !type.isBinaryCompatible() || !type.isSourceCompatible())
                .toList();
    }

    private static String describe(JApiClass type) {
        return type.getFullyQualifiedName() + " "
                + Stream.of(List.of(type), type.getConstructors(), type.getMethods(), type.getFields())
                        .<JApiCompatibility>flatMap(List::stream)
                        .filter(part -> !part.getCompatibilityChanges().isEmpty())
                        .toList();
    }

    private static String packageOf(JApiClass type) {
        String name = type.getFullyQualifiedName();
        return name.substring(0, name.lastIndexOf('.'));
    }

    /** With JUnit, which testkit extends and no distribution has. */
    private static List<String> classPath(Path home) throws IOException {
        URL junit = Extension.class.getProtectionDomain().getCodeSource().getLocation();
        return Stream.concat(jars(home, ".*"), Stream.of(Path.of(URI.create(junit.toString()))))
                .map(Path::toString)
                .toList();
    }

    private static List<JApiCmpArchive> archives(Path home, List<String> modules) throws IOException {
        List<JApiCmpArchive> archives = jars(home, "tidemark-(" + String.join("|", modules) + ")-\\d.*")
                .map(jar -> new JApiCmpArchive(jar.toFile(), "0"))
                .toList();
        assertThat(archives).hasSameSizeAs(modules);
        return archives;
    }

    private static Stream<Path> jars(Path home, String names) throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.filter(file -> file.getFileName().toString().matches(names + "\\.jar")).toList().stream();
        }
    }

    /** By buf's strictest category, which also protects generated code. */
    private static String breakingChanges(Release release, Path protos) throws IOException, InterruptedException {
        Process buf = new ProcessBuilder(
                        Release.buf().toString(),
                        "breaking",
                        protos.normalize().toString(),
                        "--against",
                        release.sources().resolve(PROTOS).toString(),
                        "--config",
                        "{\"version\":\"v1\",\"breaking\":{\"use\":[\"FILE\"]}}")
                .redirectErrorStream(true)
                .start();
        String output = new String(buf.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(buf.waitFor() == 0).as(output).isEqualTo(output.isEmpty());
        return output;
    }

    /** The completion script lists the options of each command: in the first release as picocli writes them, since then as rows. */
    private static List<String> options(CommandLine tidemark) {
        List<String> options = new ArrayList<>();
        String command = "";
        String script = tidemark.run("completion", "bash");
        OPTION_ROW
                .matcher(script)
                .results()
                .forEach(row -> options.add(row.group(1).replace(' ', '_').replace("-", "") + " " + row.group(2)));
        Matcher found = COMMAND_OR_OPTION.matcher(script);
        while (found.find()) {
            if (found.group(1) != null) {
                command = found.group(1);
            } else {
                options.add(command + " " + found.group(2));
            }
        }
        return options;
    }

    private static List<String> kafkaVersions(Path page) throws IOException {
        return KAFKA_API_ROW
                .matcher(Files.readString(page))
                .results()
                .flatMap(row -> IntStream.rangeClosed(Integer.parseInt(row.group(3)), Integer.parseInt(row.group(4)))
                        .mapToObj(version -> row.group(1) + " " + row.group(2) + " v" + version))
                .toList();
    }

    private static List<String> namesInTables(Path page) throws IOException {
        return FIRST_CELL
                .matcher(Files.readString(page))
                .results()
                .flatMap(cell -> NAME.matcher(cell.group(1)).results())
                .map(name -> name.group(1))
                .toList();
    }
}
