package io.tidemark.server.boot;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.io.DiskFiles;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.NewDirectories;
import io.tidemark.server.broker.StartFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * The broker process: {@code tidemark-server --config FILE [--check-config | --accept-empty-log-dir]}.
 *
 * <p>Ends with 0 after SIGTERM or SIGINT, 1 when it could not start or stop cleanly, 3 after a storage failure, 64 for a
 * wrong command line, 78 for a wrong configuration, a codec that cannot load, or log directories of another cluster or broker.
 */
public final class Main {
    private static final Logger LOG = LoggerFactory.getLogger(Main.class);
    private static final String USAGE =
            "usage: tidemark-server --config FILE [--check-config | --accept-empty-log-dir]";

    private Main() {}

    /** Runs until the process is asked to stop. */
    public static void main(String[] arguments) {
        runOn(Platform.system(), List.of(arguments));
    }

    /** The same on another platform: for the chaos harness. */
    public static void runOn(Platform platform, List<String> arguments) {
        int status = run(platform, arguments);
        if (status != ExitStatus.STOPPED) {
            Runtime.getRuntime().halt(status);
        }
    }

    private static int run(Platform platform, List<String> arguments) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            System.out.println(USAGE);
            return ExitStatus.STOPPED;
        }
        int at = arguments.indexOf("--config");
        boolean checkOnly = arguments.contains("--check-config");
        boolean acceptEmpty = arguments.contains("--accept-empty-log-dir");
        int expected = checkOnly || acceptEmpty ? 3 : 2;
        if (at < 0 || at + 1 >= arguments.size() || arguments.size() != expected) {
            System.err.println("tidemark-server: " + describe(arguments));
            System.err.println(USAGE);
            return ExitStatus.USAGE;
        }
        Path file = Path.of(arguments.get(at + 1));
        try {
            Consumer<String> warnings = checkOnly
                    ? text -> System.err.println("tidemark-server: warning: " + text)
                    : text -> LOG.warn("{}: {}", file, text);
            BrokerConfig config = ConfigFile.read(file, warnings);
            NettyPools.configure(Machine.ofThisProcess().arenas(config));
            ZooKeeperConnection.settings(config.zooKeeper()).digestWarning().ifPresent(warnings);
            if (acceptEmpty) {
                new NewDirectories(new DiskFiles()).accept(config.storage().logDirectories());
            }
            if (checkOnly) {
                Security.readFiles(config);
                Keytabs.read(config, warnings);
                RemoteStore.readFiles(config);
                System.out.println(file + " is valid for broker " + config.brokerId());
                return ExitStatus.STOPPED;
            }
            ProcessLimits.warnings(Path.of("/proc")).forEach(LOG::warn);
            Memory.ofThisProcess().warning().ifPresent(LOG::warn);
            serve(config, file, platform);
            return ExitStatus.STOPPED;
        } catch (StartFailure e) {
            LOG.error("cannot start: {}", e.getMessage());
            System.err.println("tidemark-server: " + e.getMessage());
            return e.status();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitStatus.FAILED;
        } catch (RuntimeException | Error e) {
            LOG.error("cannot start", e);
            System.err.println("tidemark-server: cannot start: " + e);
            return ExitStatus.FAILED;
        }
    }

    private static String describe(List<String> arguments) {
        return arguments.isEmpty() ? "--config is missing" : "invalid arguments: " + String.join(" ", arguments);
    }

    /** Starts the broker; it stops when the process is asked to. Its threads are daemons, so this one stays. */
    private static void serve(BrokerConfig config, Path file, Platform platform)
            throws StartFailure, InterruptedException {
        StopSignal signal = StopSignal.install();
        // gRPC uses the JDK's logging, which would write to standard error without a bound.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        Preload.run();
        NativeLibraries.load();
        Broker broker = Broker.start(config, Optional.of(file), platform, Runtime.getRuntime()::halt);
        signal.stops(broker);
        ServiceManager.registering();
        broker.awaitReady();
        ServiceManager.ready();
        broker.awaitStopped();
    }
}
