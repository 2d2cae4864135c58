package io.tidemark.systemtests.console;

import static org.junit.jupiter.api.Assumptions.abort;

import com.sun.security.auth.module.UnixSystem;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.Capabilities;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.remote.CommandInfo;
import org.openqa.selenium.remote.HttpCommandExecutor;
import org.openqa.selenium.remote.RemoteExecuteMethod;
import org.openqa.selenium.remote.RemoteWebDriver;
import org.openqa.selenium.remote.http.HttpClient;
import org.openqa.selenium.remote.http.HttpMethod;

/** The installed Chromium and its driver as processes. The browser has no window, a new profile, and reaches nothing but 127.0.0.1. */
final class Chromium implements AutoCloseable {
    private static final Pattern STARTED = Pattern.compile("started successfully on port (\\d+)");
    private static final List<String> FLAGS = List.of(
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--no-proxy-server",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");

    /** What ChromeDriver adds to W3C WebDriver. */
    private static final Map<String, CommandInfo> COMMANDS = Map.of(
            "devTools", new CommandInfo("/session/:sessionId/goog/cdp/execute", HttpMethod.POST),
            "readLog", new CommandInfo("/session/:sessionId/se/log", HttpMethod.POST));

    private final Process process;
    private final RemoteWebDriver driver;

    private Chromium(Process process, RemoteWebDriver driver) {
        this.process = process;
        this.driver = driver;
    }

    /** If a program is missing, the test is skipped, or fails in CI. */
    static Chromium start(Path directory) throws IOException {
        Capabilities capabilities = capabilities(installed("chromium"), directory.resolve("profile"));
        ProcessBuilder command = new ProcessBuilder(installed("chromedriver").toString(), "--port=0")
                .redirectError(
                        Files.createDirectories(directory).resolve("driver.log").toFile());
        // Chromium writes there whatever its profile is.
        Stream.of("XDG_CONFIG_HOME", "XDG_CACHE_HOME")
                .forEach(name -> command.environment().put(name, directory.toString()));
        Process process = command.start();
        try {
            URL address = address(process);
            HttpClient http = HttpClient.Factory.createDefault().createClient(address);
            return new Chromium(
                    process, new RemoteWebDriver(new HttpCommandExecutor(http, COMMANDS, address), capabilities));
        } catch (IOException | RuntimeException e) {
            kill(process);
            throw e;
        }
    }

    private static Path installed(String program) {
        Optional<Path> found = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
        String missing = program + " is not on PATH; install Debian's chromium and chromium-driver";
        return System.getenv("CI") == null
                ? found.orElseGet(() -> abort("skipped: " + missing))
                : found.orElseThrow(() -> new IllegalStateException(missing));
    }

    private static Capabilities capabilities(Path program, Path profile) {
        List<String> flags = new ArrayList<>(FLAGS);
        flags.add("--user-data-dir=" + profile);
        if (new UnixSystem().getUid() == 0) {
            // Chromium refuses to start its sandbox as root.
            flags.add("--no-sandbox");
        }
        return new ImmutableCapabilities(
                "goog:chromeOptions",
                Map.of("binary", program.toString(), "args", flags),
                "goog:loggingPrefs",
                Map.of("browser", "WARNING"));
    }

    private static URL address(Process driver) throws IOException {
        String port = driver.inputReader()
                .lines()
                .map(STARTED::matcher)
                .filter(Matcher::find)
                .map(line -> line.group(1))
                .findFirst()
                .orElseThrow(() -> new IOException("chromedriver ended before it listened"));
        return URI.create("http://127.0.0.1:" + port).toURL();
    }

    RemoteWebDriver driver() {
        return driver;
    }

    /** Calls a method of the Chrome DevTools Protocol. */
    Map<?, ?> devTools(String method, Map<String, ?> parameters) {
        return (Map<?, ?>) execute("devTools", Map.of("cmd", method, "params", parameters));
    }

    /** The errors and warnings since the last call: of scripts, of requests, and of the content security policy. */
    List<String> drainLog() {
        return ((List<?>) execute("readLog", Map.of("type", "browser")))
                .stream()
                        .map(entry -> ((Map<?, ?>) entry).get("message").toString())
                        .toList();
    }

    private Object execute(String command, Map<String, ?> parameters) {
        return new RemoteExecuteMethod(driver).execute(command, parameters);
    }

    @Override
    public void close() {
        try {
            driver.quit();
        } finally {
            kill(process);
        }
    }

    private static void kill(Process driver) {
        driver.descendants().forEach(ProcessHandle::destroyForcibly);
        driver.destroyForcibly().onExit().join();
    }
}
