package io.tidemark.chaos.store;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.core.config.RemoteConfig;
import io.tidemark.core.runtime.SystemScheduler;
import io.tidemark.runtime.SystemClock;
import io.tidemark.tiering.store.S3Store;
import io.tidemark.tiering.store.StoreThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** S3Proxy as a process of its own on loopback, with one bucket in a directory. {@code TIDEMARK_S3PROXY} names its jar. For one thread. */
public final class S3Proxy implements AutoCloseable {
    public static final String BUCKET = "tidemark";

    private static final String JAR_VARIABLE = "TIDEMARK_S3PROXY";
    private static final String KEY_ID = "test-key-id";
    private static final String SECRET = "test-secret-key";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int PROBE_INTERVAL_MS = 100;
    private static final int PROBE_TIMEOUT_MS = 5_000;

    private final Path directory;
    private final URI endpoint;
    private final SystemScheduler deadlines = new SystemScheduler("s3proxy-deadlines", 1, (runner, failure) -> {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    });
    private @Nullable Process process;

    /** Writes its files, and creates the bucket unless the directory has it. */
    public S3Proxy(Path directory, int port) {
        this.directory = directory.toAbsolutePath();
        endpoint = URI.create("http://127.0.0.1:" + port);
        try {
            Files.createDirectories(bucketDirectory());
            Files.write(credentialsFile(), List.of("aws_access_key_id=" + KEY_ID, "aws_secret_access_key=" + SECRET));
            Files.write(
                    settingsFile(),
                    List.of(
                            "s3proxy.endpoint=" + endpoint,
                            "s3proxy.authorization=aws-v2-or-v4",
                            "s3proxy.identity=" + KEY_ID,
                            "s3proxy.credential=" + SECRET,
                            "jclouds.provider=filesystem",
                            "jclouds.identity=" + KEY_ID,
                            "jclouds.credential=" + SECRET,
                            "jclouds.filesystem.basedir=" + bucketDirectory().getParent()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static boolean isAvailable() {
        return jar().isPresent();
    }

    private static Optional<Path> jar() {
        return Optional.ofNullable(System.getenv(JAR_VARIABLE)).map(Path::of).filter(Files::isRegularFile);
    }

    /** Returns when it responds. Does nothing if it runs. */
    public void start() {
        if (process != null && process.isAlive()) {
            return;
        }
        Path jar = jar().orElseThrow(() -> new IllegalStateException(
                JAR_VARIABLE + " does not name S3Proxy's jar; ./test and ./tidemark-chaos download it"));
        try {
            process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx1g",
                            "-XX:+UseSerialGC",
                            "-XX:-UsePerfData",
                            "-jar",
                            jar.toString(),
                            "--properties",
                            settingsFile().toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                    .start();
            awaitResponse(process);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            stop();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while S3Proxy started", e);
        }
    }

    private void awaitResponse(Process started) throws InterruptedException {
        SystemClock clock = new SystemClock();
        long endNs = clock.monotonicNs() + START_TIMEOUT.toNanos();
        while (!responds()) {
            if (started.waitFor(PROBE_INTERVAL_MS, TimeUnit.MILLISECONDS) || clock.monotonicNs() - endNs > 0) {
                stop();
                throw new IllegalStateException("S3Proxy did not start; its output is in " + logFile());
            }
        }
    }

    private boolean responds() {
        try {
            HttpURLConnection connection = (HttpURLConnection) endpoint.toURL().openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout(PROBE_TIMEOUT_MS);
            int status = connection.getResponseCode();
            connection.disconnect();
            return status == HttpURLConnection.HTTP_FORBIDDEN;
        } catch (IOException e) {
            return false;
        }
    }

    /** SIGKILL. The objects stay. */
    public void stop() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** SIGSTOP: it holds its connections and does nothing. */
    public void pause() {
        Shell.run("kill -STOP " + pid());
    }

    /** SIGCONT. */
    public void resume() {
        Shell.run("kill -CONT " + pid());
    }

    public long pid() {
        if (process == null || !process.isAlive()) {
            throw new IllegalStateException("S3Proxy does not run");
        }
        return process.pid();
    }

    /** What makes a broker use this store, also one that reaches ZooKeeper through a proxy. */
    public Map<String, String> brokerSettings() {
        Map<String, String> settings = new TreeMap<>();
        settings.put("remote.log.storage.system.enable", "true");
        settings.put("remote.store.url", "s3://" + BUCKET);
        settings.put("remote.s3.endpoint", endpoint.toString());
        settings.put("remote.s3.credentials", credentialsFile().toString());
        settings.put("internal.remote.marker.hosts", "chaos");
        return settings;
    }

    /** A client of the bucket, which the caller closes. */
    public StoreThreads open() {
        return open(BUCKET, "", credentialsFile());
    }

    /** The same for any bucket, prefix and credentials. */
    public StoreThreads open(String bucket, String prefix, Path credentials) {
        RemoteConfig.S3 config =
                new RemoteConfig.S3(bucket, prefix, Optional.of(endpoint), "us-east-1", true, Optional.of(credentials));
        try {
            return S3Store.open(config, new StoreThreads.Counts(8, 4, 8), deadlines, new SystemClock());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path credentialsFile() {
        return directory.resolve("credentials");
    }

    /** Holds each object as the file whose path is its key. */
    public Path bucketDirectory() {
        return directory.resolve("buckets").resolve(BUCKET);
    }

    private Path settingsFile() {
        return directory.resolve("s3proxy.properties");
    }

    private Path logFile() {
        return directory.resolve("s3proxy.log");
    }

    @Override
    public void close() {
        stop();
        deadlines.close();
    }
}
