package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tarball and the Debian package list exactly the jars that they ship, and hold the license of each. */
final class BillOfMaterialsIT {
    private static final Path BUILT = Path.of(System.getProperty("tidemark.home"));

    @TempDir
    private Path scratch;

    private Path home;

    @BeforeEach
    void unpack() throws Exception {
        assumeFalse(Boolean.getBoolean("tidemark.skip.tarball"), "skipped: a quick build makes no tarball");
        run("tar", "-xzf", BUILT + ".tar.gz", "-C", scratch.toString());
        home = scratch.resolve(BUILT.getFileName());
    }

    @Test
    void shouldCoverEveryJarOfTheTarball() throws Exception {
        assertThat(gaps(home)).isEmpty();

        assertThat(licenseOf("slf4j-api-")).content().contains("QOS.ch", "Permission is hereby granted");
        assertThat(licenseOf("zstd-jni-")).content().contains("Karavelov", "Redistributions in binary form");
        assertThat(licenseOf("jmustache-")).content().contains("Bayne", "Redistributions in binary form");
        assertThat(licenseOf("uplot-")).content().contains("Sorokin", "Permission is hereby granted");
        assertThat(licenseOf("jackson-core-")).content().contains("Permission is hereby granted");
        assertThat(licenseOf("picocli-")).content().contains("Apache-2.0.txt");
        assertThat(home.resolve("licenses/Apache-2.0.txt")).hasSameTextualContentAs(home.resolve("LICENSE"));
    }

    @Test
    void shouldNameTheLibrariesInsideTheRelocatedJar() throws Exception {
        String netty = System.getProperty("tidemark.netty.version");
        List<JsonObject> inside = components(home).stream()
                .filter(component -> text(component, "name").equals("grpc-netty-relocated"))
                .flatMap(relocated -> objects(relocated, "components").stream())
                .toList();

        assertThat(inside)
                .allMatch(library -> library.get("licenses").toString().contains("Apache-2.0"))
                .map(library -> text(library, "purl"))
                .contains(
                        "pkg:maven/io.netty/netty-codec-http2@" + netty + "?type=jar",
                        "pkg:maven/io.netty/netty-handler@" + netty + "?type=jar",
                        "pkg:maven/io.netty/netty-transport-native-epoll@" + netty + "?type=jar")
                .anyMatch(purl -> purl.matches("pkg:maven/io.netty/netty-tcnative-boringssl-static@2\\..*"))
                .anyMatch(purl -> purl.matches("pkg:maven/io.grpc/grpc-netty@1\\..*"));
        assertThat(licenseOf("grpc-netty-relocated-"))
                .content()
                .contains("The gRPC Authors", "The Netty Project", "boringssl");
    }

    /** With gRPC's own jar beside it, the order of the class path would choose the Netty. */
    @Test
    void shouldShipTheListenersNettyOnlyInTheRelocatedJar() throws Exception {
        assertThat(jarsWith("io/grpc/netty/.*|io/netty/.*/http2/.*")).containsExactly(jar("grpc-netty-relocated-"));
    }

    /** ArchiveScriptsTest shows that no server has that directory on its class path. */
    @Test
    void shouldShipTheLibrariesForSchemasOnlyInTheDirectoryOfTheCommandLine() throws Exception {
        List<Path> ofTheCommandLine = jars(home).stream()
                .filter(jar -> jar.startsWith(home.resolve("lib/cli")))
                .toList();

        assertThat(jarsWith("(org/apache/avro|com/(fasterxml|squareup|networknt|ethlo)|okio|kotlin|tools/jackson)/.*"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(ofTheCommandLine);
    }

    @Test
    void shouldCoverEveryJarOfThePackage() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/dpkg-deb")), "skipped: needs dpkg");
        String deb = run("../deploy/build-deb", home.toString()).strip();
        run("dpkg-deb", "--extract", deb, scratch.resolve("root").toString());

        assertThat(gaps(scratch.resolve("root/usr/share/tidemark"))).isEmpty();
    }

    @Test
    void shouldNoticeAJarWithoutEntryOrLicenseAndAnEntryWithoutJar() throws Exception {
        Files.writeString(home.resolve("lib/added.jar"), "added");
        Files.delete(licenseOf("re2j-"));
        Files.delete(jar("picocli-"));

        assertThat(gaps(home))
                .containsExactlyInAnyOrder(
                        "no entry: added.jar", "no license: " + jar("re2j-").getFileName(), "no jar: picocli");
    }

    private static List<String> gaps(Path home) throws Exception {
        Map<String, JsonObject> bySha256 = new HashMap<>();
        for (JsonObject component : components(home)) {
            objects(component, "hashes").stream()
                    .filter(hash -> text(hash, "alg").equals("SHA-256"))
                    .forEach(hash -> bySha256.put(text(hash, "content"), component));
        }
        List<String> gaps = new ArrayList<>();
        for (Path jar : jars(home)) {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
            JsonObject component = bySha256.remove(HexFormat.of().formatHex(digest));
            if (component == null) {
                gaps.add("no entry: " + jar.getFileName());
            } else if (objects(component, "licenses").isEmpty()
                    || !(text(component, "group").equals("io.tidemark") || Files.exists(license(home, jar)))) {
                gaps.add("no license: " + jar.getFileName());
            }
        }
        bySha256.values().forEach(component -> gaps.add("no jar: " + text(component, "name")));
        return gaps;
    }

    private static List<JsonObject> components(Path home) throws IOException {
        JsonObject bom = JsonParser.parseString(Files.readString(home.resolve("bom.cdx.json")))
                .getAsJsonObject();
        assertThat(text(bom, "bomFormat")).isEqualTo("CycloneDX");
        return objects(bom, "components");
    }

    private Path licenseOf(String prefix) throws IOException {
        return license(home, jar(prefix));
    }

    private static Path license(Path home, Path jar) {
        return home.resolve("licenses/" + jar.getFileName() + ".txt");
    }

    private Path jar(String prefix) throws IOException {
        return jars(home).stream()
                .filter(jar -> jar.getFileName().toString().startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }

    private List<Path> jarsWith(String entryRegex) throws IOException {
        Predicate<String> wanted = Pattern.compile(entryRegex).asMatchPredicate();
        List<Path> found = new ArrayList<>();
        for (Path jar : jars(home)) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                if (zip.stream().anyMatch(entry -> wanted.test(entry.getName()))) {
                    found.add(jar);
                }
            }
        }
        return found;
    }

    private static List<Path> jars(Path home) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("lib"))) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
    }

    private static List<JsonObject> objects(JsonObject parent, String key) {
        return parent.has(key)
                ? parent.getAsJsonArray(key).asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .toList()
                : List.of();
    }

    private static String text(JsonObject object, String key) {
        return object.get(key).getAsString();
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
