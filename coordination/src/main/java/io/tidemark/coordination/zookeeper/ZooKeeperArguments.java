package io.tidemark.coordination.zookeeper;

import io.tidemark.text.PropertiesFile;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@link ZooKeeperMain}. Flags win over the file.
 *
 * @param config what to run
 * @param portFile where to write the port once it listens
 * @param warnings about the file
 */
record ZooKeeperArguments(EmbeddedZooKeeperConfig config, Optional<Path> portFile, List<String> warnings) {
    static final String USAGE = String.join(
            System.lineSeparator(),
            "usage: tidemark-zookeeper [--config FILE] [--data-dir DIR] [--host ADDRESS] [--port PORT] [--port-file FILE]",
            "  --config FILE     properties: dataDir, clientPort, clientPortAddress, tickTime, minSessionTimeout,",
            "                    maxSessionTimeout",
            "  --data-dir DIR    where data is kept (dataDir); required here or in the file",
            "  --host ADDRESS    address to listen on (clientPortAddress), 127.0.0.1 by default",
            "  --port PORT       port to listen on (clientPort), 2181 by default; 0 for any free port",
            "  --port-file FILE  write the port to FILE once the server listens");

    private static final String PORT_FILE = "--port-file";
    private static final String CONFIG = "--config";
    private static final SortedMap<String, String> KEY_BY_FLAG =
            table("--data-dir dataDir", "--host clientPortAddress", "--port clientPort");
    private static final SortedMap<String, String> DEFAULTS = table(
            "clientPortAddress 127.0.0.1",
            "clientPort 2181",
            "tickTime 500",
            "minSessionTimeout 1000",
            "maxSessionTimeout 60000");

    /** Usual in Kafka's zookeeper.properties and in zoo.cfg; a single server for development loses nothing without them. */
    private static final List<String> IGNORED = List.of(
            "maxClientCnxns",
            "initLimit",
            "syncLimit",
            "admin.enableServer",
            "admin.serverPort",
            "4lw.commands.whitelist",
            "autopurge.snapRetainCount",
            "autopurge.purgeInterval");

    /** The command line cannot be used; the message says why. */
    static final class UsageException extends Exception {
        private static final long serialVersionUID = 1L;

        UsageException(String message) {
            super(message);
        }
    }

    private static SortedMap<String, String> table(String... rows) {
        SortedMap<String, String> table = new TreeMap<>();
        for (String row : rows) {
            int space = row.indexOf(' ');
            table.put(row.substring(0, space), row.substring(space + 1));
        }
        return table;
    }

    static ZooKeeperArguments parse(String... arguments) throws UsageException {
        SortedMap<String, String> flags = flags(arguments);
        SortedMap<String, String> settings = new TreeMap<>(DEFAULTS);
        List<String> warnings = new ArrayList<>();
        String file = flags.get(CONFIG);
        if (file != null) {
            settings.putAll(read(Path.of(file), warnings));
        }
        KEY_BY_FLAG.forEach((flag, key) -> {
            String value = flags.get(flag);
            if (value != null) {
                settings.put(key, value);
            }
        });
        return new ZooKeeperArguments(
                config(settings), Optional.ofNullable(flags.get(PORT_FILE)).map(Path::of), warnings);
    }

    private static SortedMap<String, String> flags(String... arguments) throws UsageException {
        SortedMap<String, String> flags = new TreeMap<>();
        for (int i = 0; i < arguments.length; i += 2) {
            String flag = arguments[i];
            if (!flag.equals(CONFIG) && !flag.equals(PORT_FILE) && !KEY_BY_FLAG.containsKey(flag)) {
                throw new UsageException("unknown argument: " + flag);
            }
            if (i + 1 == arguments.length) {
                throw new UsageException(flag + " needs a value");
            }
            if (flags.put(flag, arguments[i + 1]) != null) {
                throw new UsageException(flag + " is given twice");
            }
        }
        return flags;
    }

    private static SortedMap<String, String> read(Path file, List<String> warnings) throws UsageException {
        PropertiesFile written;
        try {
            written = PropertiesFile.read(file, (key, text) -> key.equals("dataDir"));
        } catch (IOException e) {
            String cause = e instanceof TextFile.MalformedException ? e.getMessage() : e.toString();
            throw new UsageException("cannot read " + file + ": " + cause);
        }
        written.warnings().forEach(warning -> warnings.add(file + ": " + warning));
        SortedMap<String, String> settings = new TreeMap<>(written.values());
        for (String key : settings.keySet()) {
            String text = settings.getOrDefault(key, "");
            String name = "\"" + key + "\"";
            if (IGNORED.contains(key)) {
                warnings.add(file + ": " + written.locate(name + " has no effect on this server"));
            } else if (!key.equals("dataDir") && !DEFAULTS.containsKey(key)) {
                // A line without a value may be part of a secret.
                throw new UsageException(file + ": "
                        + (text.isEmpty()
                                ? "line " + written.line(key) + ": expected a known key=value"
                                : written.locate("unknown setting " + name)));
            } else if (key.matches("tickTime|.*Timeout") && !text.matches("[-+]?[0-9]+")) {
                throw new UsageException(file + ": " + written.locate(name + " must be a number of milliseconds"));
            }
        }
        return settings;
    }

    private static EmbeddedZooKeeperConfig config(SortedMap<String, String> settings) throws UsageException {
        String dataDir = settings.get("dataDir");
        if (dataDir == null || dataDir.isEmpty()) {
            throw new UsageException("no data directory: give --data-dir, or dataDir in the file");
        }
        try {
            return new EmbeddedZooKeeperConfig(
                    Path.of(dataDir),
                    settings.getOrDefault("clientPortAddress", ""),
                    number(settings, "clientPort"),
                    number(settings, "tickTime"),
                    number(settings, "minSessionTimeout"),
                    number(settings, "maxSessionTimeout"));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static int number(SortedMap<String, String> settings, String key) throws UsageException {
        @Nullable String text = settings.get(key);
        try {
            return Integer.parseInt(String.valueOf(text));
        } catch (NumberFormatException e) {
            throw new UsageException(key + " must be a number, not \"" + text + "\"");
        }
    }
}
