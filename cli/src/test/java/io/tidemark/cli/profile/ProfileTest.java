package io.tidemark.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Tidemark;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Profiles without a cluster. */
final class ProfileTest {
    private static final List<String> WRITES = List.of(
            "acl create",
            "acl delete",
            "broker decommission",
            "broker drain",
            "broker recommission",
            "broker remove",
            "broker rolling-restart",
            "broker strays remove",
            "broker undrain",
            "cluster controller resign",
            "cluster upgrade-format",
            "config set",
            "config unset",
            "demo",
            "dev kill",
            "dev pause",
            "dev restart",
            "dev resume",
            "dev start",
            "dev stop",
            "group delete",
            "group import",
            "group seek",
            "mirror add",
            "mirror create",
            "mirror delete",
            "mirror failover",
            "mirror move-group",
            "mirror pause",
            "mirror promote",
            "mirror reset",
            "mirror resume",
            "mirror reverse",
            "mirror throttle",
            "partition elect",
            "partition transfer-leader",
            "perf produce",
            "produce",
            "quota delete",
            "quota set",
            "reassign apply",
            "reassign cancel",
            "reassign pause",
            "reassign resume",
            "reassign throttle",
            "tier init",
            "tier restore",
            "topic add-partitions",
            "topic adopt",
            "topic alter",
            "topic apply",
            "topic create",
            "topic delete",
            "topic trim",
            "txn abort",
            "user create",
            "user delete",
            "user set-password",
            "zk mark-restored");

    private final Map<String, String> environment = new HashMap<>();
    private final StringWriter printed = new StringWriter();

    @TempDir
    private Path home;

    private Path file;
    private CommandLine line;

    @BeforeEach
    void buildCommandLine() throws IOException {
        environment.put("HOME", home.toString());
        file = Files.createDirectories(home.resolve(".config/tidemark")).resolve("config.yaml");
        line = Tidemark.commandLine(environment, home.resolve("system.yaml"))
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed));
    }

    /** The exit code, then all that was printed. */
    private String run(String command) {
        printed.getBuffer().setLength(0);
        return line.execute(command.split(" ", -1)) + " " + printed.toString().strip();
    }

    /** The values with which a command would run. */
    private List<String> values(String command, String... options) throws Exception {
        CommandLine.ParseResult parsed = line.parseArgs(command.split(" ", -1));
        while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
        }
        CommandSpec spec = parsed.commandSpec();
        ProfileOptions.of(spec).prepare(parsed);
        return Stream.of(options)
                .map(name -> "" + spec.findOption(name).getValue())
                .toList();
    }

    @Test
    void shouldKeepARegistrysCredentialsFromOtherAddresses() throws Exception {
        assertThat(run("profile create p -b b:1 --registry https://r/a --registry-ca /ca --registry-basic-file /basic"))
                .startsWith("0 ");
        String[] options = {"--registry", "--registry-ca", "--registry-basic-file", "--registry-token-file"};

        assertThat(values("consume t --profile p", options)).containsExactly("https://r/a", "/ca", "/basic", "null");
        assertThat(values("produce t --profile p --registry https://r/a/ --registry-token-file /token", options))
                .containsExactly("https://r/a", "/ca", "null", "/token");
        for (String other : List.of("https://other/a", "http://r/a", "https://r:8/a", "https://r/b", "")) {
            assertThat(values("consume t --profile p --registry=" + other, options))
                    .containsExactly(other, "null", "null", "null");
        }
    }

    @Test
    void shouldRefuseARegistrysPasswordWithoutPrintingIt() {
        for (String options : List.of("https://me:hunter2@r", "https://r --registry-basic-file me:hunter2")) {
            assertThat(run("profile create p -b b:1 --registry " + options))
                    .startsWith("64 ")
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void shouldCreateUseShowAndDelete() throws IOException {
        assertThat(run("profile create prod -b a:1,b:2 --cluster-id c1 --read-only --tls-ca /ca.pem"))
                .startsWith("0 ");
        assertThat(run("profile create 007 -b [::1]:3")).startsWith("0 ");
        assertThat(run("profile create 007 -b d:4")).startsWith("1 ").contains("already exists");
        assertThat(run("profile create none -b d:4")).startsWith("64 ");
        assertThat(run("profile create x -b d")).startsWith("64 ").contains("invalid profile: bootstrap");
        assertThat(run("profile use prdo")).startsWith("1 ").contains("no profile \"prdo\"");
        assertThat(run("profile use prod")).startsWith("0 ");

        assertThat(run("profile show -o json"))
                .isEqualTo("0 {\"name\":\"prod\",\"current\":true,\"file\":\"" + file
                        + "\",\"bootstrap\":\"a:1,b:2\",\"tlsCa\":\"/ca.pem\",\"clusterId\":\"c1\",\"readOnly\":true}");
        assertThat(run("profile show 007 -o json")).contains("[::1]:3", "\"readOnly\":false");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        assertThat(run("profile delete prod")).contains("no current profile");
        assertThat(run("profile list -o name")).isEqualTo("0 007");
        assertThat(file.getParent().toFile().list()).containsExactly("config.yaml");
    }

    @Test
    void shouldKeepACopyOfAnEditedFileAndItsLink() throws IOException {
        String text = "# ours\r\nprofiles:\r\n  old: {bootstrap: [\"a:1\", \"b:2\"]}";
        Files.createSymbolicLink(file, Files.writeString(home.resolve("dotfile"), text, StandardCharsets.UTF_16));

        assertThat(run("profile create new -b c:3")).contains("config.yaml.bak");

        assertThat(Files.readString(Path.of(file + ".bak"), StandardCharsets.UTF_16))
                .isEqualTo(text);
        assertThat(file).isSymbolicLink().content().contains("a:1,b:2", "c:3");
    }

    @Test
    void shouldPreferOptionsThenTheNamedProfileThenVariablesThenTheCurrentProfile() throws Exception {
        Files.writeString(
                file, "profiles:\n a: {bootstrap: 'a:1', tlsCa: ca.pem, digestFile: ~/zk}\n b: {bootstrap: 'b:1'}");
        Files.writeString(
                home.resolve("system.yaml"), "profiles:\n a: {bootstrap: 'hidden:1'}\n s: {bootstrap: 's:1'}");
        String ca = file.resolveSibling("ca.pem").toString();
        run("profile use a");

        assertThat(values("topic list", "-b", "--tls-ca")).containsExactly("a:1", ca);
        assertThat(values("user delete u -b x:1", "-b", "--tls-ca")).containsExactly("x:1", ca);
        assertThat(values("zk tree -z z:1", "--digest-file")).containsExactly(home + "/zk");
        assertThat(values("--profile s topic list", "-b")).containsExactly("s:1");
        assertThat(values("topic list --profile none", "-b")).doesNotContain("a:1");
        environment.put("TIDEMARK_PROFILE", "b");
        assertThat(values("topic list", "-b")).containsExactly("b:1");
        environment.put("TIDEMARK_BOOTSTRAP", "set");
        assertThat(values("topic list", "-b")).doesNotContain("b:1");
        assertThat(values("topic list --profile a", "-b")).containsExactly("a:1");

        assertThat(run("profile delete s")).startsWith("1 ").contains("system.yaml");
        environment.put("TIDEMARK_CONFIG", home.resolve("other.yaml").toString());
        assertThat(run("topic list")).startsWith("1 ").contains("no profile \"b\"", "other.yaml");
    }

    /** The options that a console with these arguments adds to its changes. */
    private String connection(String arguments) throws Exception {
        values("console" + arguments);
        return ProfileOptions.connection(line.getSubcommands().get("console").getCommandSpec())
                .options()
                .entrySet()
                .stream()
                .map(option -> " " + option)
                .collect(Collectors.joining());
    }

    // Fails if: the connection leaves out the profile, or the address that the profile gave
    @Test
    void shouldKeepAConsolesChangesOnItsClusterWhateverIsSelectedLater() throws Exception {
        Files.writeString(file, "profiles:\n a: {bootstrap: 'a:1', tlsCa: /a.pem, tokenFile: /token}");
        run("profile use a");
        String connection = connection(" --token-file= --timeout 1m");

        Files.writeString(
                file,
                "profiles:\n a: {bootstrap: 'edited:1', tokenFile: /token}\n b: {bootstrap: 'b:1', tlsCa: /ca.pem, tlsCert: /b.pem}");
        run("profile use b");
        environment.putAll(Map.of("TIDEMARK_PROFILE", "b", "TIDEMARK_BOOTSTRAP", "variable:1"));

        assertThat(values("topic create t" + connection, "-b", "--tls-ca", "--tls-cert", "--token-file", "--timeout"))
                .containsExactly("a:1", "/a.pem", "", "", "60");
    }

    @Test
    void shouldKeepAConsoleWithoutAProfileWithoutOne() throws Exception {
        String connection = connection(" -b x:1");

        run("profile create b -b b:1 --tls-ca /b.pem");
        run("profile use b");

        assertThat(connection).isEqualTo(" --profile=none --bootstrap=x:1");
        assertThat(values("topic create t" + connection, "-b", "--tls-ca")).containsExactly("x:1", "");
    }

    @Test
    void shouldLetAConsoleChangeNothingInReadOnlyMode() throws Exception {
        run("profile create p -b a:1 --read-only");

        assertThat(values("console --profile p", "-b")).containsExactly("a:1");
        assertThat(run("console --profile p --allow-changes")).startsWith("4 ").contains("profile p is read-only");
        assertThat(run("console --read-only --allow-changes")).startsWith("4 ").contains("--read-only is given");
        assertThat(run("consume t --queue q --profile p")).startsWith("4 ").contains("profile p is read-only");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "readOnyl: true | readOnyl is not a key of a profile",
                "readOnly: | readOnly must be true or false",
                "clusterId: | clusterId must be a cluster id",
                "tlsKey: -----BEGIN PRIVATE KEY----- s3cret | tlsKey must be the path of a file"
            })
    void shouldRefuseAMistakeThatWouldLoseAGuardOrShowASecret(String entry, String message) throws IOException {
        Files.writeString(file, "profiles:\n  p:\n    bootstrap: a:1\n    " + entry);
        environment.put("TIDEMARK_PROFILE", "p");

        assertThat(run("topic create t"))
                .startsWith("1 ")
                .contains(file.toString(), message, "(line 4)")
                .doesNotContain("s3cret");
        assertThat(run("version")).startsWith("0 ");
    }

    // Fails if: a command that writes is listed as read-only, or a new command is in neither list
    @Test
    void shouldRefuseEveryCommandThatWritesUnlessItIsADryRun() {
        List<CommandSpec> leaves = leaves(line.getCommandSpec()).toList();

        assertThat(leaves.stream().map(ProfileTest::name)).containsAll(ReadOnlyCommands.NAMES);
        assertThat(leaves.stream()
                        .filter(leaf -> !ReadOnlyCommands.allows(leaf))
                        .map(ProfileTest::name))
                .containsExactlyInAnyOrderElementsOf(WRITES);
        for (CommandSpec leaf : leaves) {
            if (leaf.findOption("--dry-run") != null) {
                assertThat(ReadOnlyCommands.NAMES).doesNotContain(name(leaf));
                leaf.findOption("--dry-run").setValue(true);
                assertThat(ReadOnlyCommands.allows(leaf)).as(name(leaf)).isTrue();
            }
        }
    }

    @Test
    void shouldRefuseBeforeTheCommandRuns() {
        run("profile create p -b a:1 --read-only");
        line.addSubcommand("new", CommandSpec.wrapWithoutInspection((Runnable) () -> printed.write("ran")));
        line.setErr(new PrintWriter(printed));

        assertThat(run("--read-only new")).startsWith("4 ").doesNotContain("ran");
        assertThat(run("new --profile p --read-only=false")).startsWith("4 ").contains("profile p is read-only");
        assertThat(run("new")).isEqualTo("0 ran");
    }

    // Fails if: the check of the cluster id ends debug bundle too, or no longer ends other commands
    @Test
    void shouldBundleTheLocalPartsWhenTheClusterIdCannotBeChecked() throws IOException {
        Path settings = Files.writeString(home.resolve("server.properties"), "broker.id=7");
        Path zip = home.resolve("bundle.zip");
        // Bound and not listening, so it refuses connections.
        try (Socket down = new Socket()) {
            down.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            run("profile create p --cluster-id c1 -b 127.0.0.1:" + down.getLocalPort());

            assertThat(run("debug bundle --profile p --timeout 1 -f " + zip + " --broker-config " + settings))
                    .startsWith("2 ")
                    .contains("cluster.jsonl is incomplete: cannot check the cluster id");
            assertThat(run("topic list --profile p --timeout 1"))
                    .startsWith("5 ")
                    .contains("cannot check the cluster id");
        }
        try (ZipFile bundle = new ZipFile(zip.toFile())) {
            assertThat(bundle.stream().map(ZipEntry::getName))
                    .containsExactly("versions.txt", "local/settings.properties", "manifest.json");
        }
    }

    private static Stream<CommandSpec> leaves(CommandSpec command) {
        return command.subcommands().isEmpty()
                ? Stream.of(command)
                : command.subcommands().values().stream().flatMap(below -> leaves(below.getCommandSpec()));
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("tidemark ".length());
    }
}
