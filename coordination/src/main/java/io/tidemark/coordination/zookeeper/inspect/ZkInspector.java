package io.tidemark.coordination.zookeeper.inspect;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.coordination.zookeeper.ZkClientConfigs;
import io.tidemark.coordination.zookeeper.ZkSettings;
import io.tidemark.model.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.curator.CuratorZookeeperClient;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.Stat;

/**
 * Reads nodes for the command line. Only {@link RestoreAnnouncement} writes through its connection. Blocks the caller, and so is used by tools alone;
 * what cannot be read is an {@link IOException} that says why.
 */
public final class ZkInspector implements AutoCloseable {
    private static final Gson PRETTY = new GsonBuilder()
            .setPrettyPrinting()
            .disableHtmlEscaping()
            .serializeNulls()
            .create();

    private final ZkSettings settings;
    private final CuratorZookeeperClient client;

    private ZkInspector(ZkSettings settings) {
        this.settings = settings;
        int timeoutMs = (int) settings.sessionTimeout().toMillis();
        this.client = new CuratorZookeeperClient(
                (connect, sessionTimeoutMs, watcher, canBeReadOnly) ->
                        new ZooKeeper(connect, sessionTimeoutMs, watcher, false, ZkClientConfigs.of(settings)),
                new FixedEnsembleProvider(settings.connect(), false),
                timeoutMs,
                timeoutMs,
                event -> {},
                (retryCount, elapsedTimeMs, sleeper) -> false,
                false);
    }

    /** No server answered in time. */
    public static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1L;

        private UnreachableException(String connect) {
            super("no response from ZooKeeper at " + connect);
        }
    }

    /**
     * Connects, for at most {@code timeout}; the arguments are those of {@link ZkSettings#of}.
     *
     * @throws IllegalArgumentException if {@code connect} is malformed
     */
    public static ZkInspector open(String connect, Duration timeout, Optional<Path> digestFile)
            throws IOException, InterruptedException {
        return open(connect, timeout, digestFile, Optional.empty());
    }

    /** The same, over TLS if there are files for it. */
    public static ZkInspector open(String connect, Duration timeout, Optional<Path> digestFile, Optional<TlsFiles> tls)
            throws IOException, InterruptedException {
        ZkSettings settings = ZkSettings.of(connect, timeout, digestFile);
        ZkInspector inspector = new ZkInspector(tls.map(settings::withTls).orElse(settings));
        try {
            inspector.connect();
            return inspector;
        } catch (IOException | InterruptedException | RuntimeException e) {
            inspector.close();
            throw e;
        }
    }

    /** A node, without the secrets of SASL users; empty if there is none. */
    public Optional<ZkEntry> get(String path) throws IOException, InterruptedException {
        requirePath(path);
        Stat stat = new Stat();
        try {
            byte[] data = handle().getData(path, false, stat);
            String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);

            return Optional.of(new ZkEntry(
                    path,
                    readable(StoredUsers.redact(text)),
                    stat.getVersion(),
                    stat.getEphemeralOwner(),
                    stat.getNumChildren()));
        } catch (KeeperException.NoNodeException e) {
            return Optional.empty();
        } catch (KeeperException.NoAuthException e) {
            throw new IOException("ZooKeeper refuses access to " + path + ": the credentials are missing or wrong", e);
        } catch (KeeperException e) {
            throw new IOException("cannot read " + path + ": " + e.code(), e);
        }
    }

    /**
     * A node and all below it, parents first, names in order; at most {@code maxNodes}. Not a snapshot: nodes that come or
     * go meanwhile may be there or not.
     */
    public List<ZkEntry> tree(String path, int maxNodes) throws IOException, InterruptedException {
        List<ZkEntry> entries = new ArrayList<>();
        ArrayDeque<String> open = new ArrayDeque<>();
        open.push(path);
        while (!open.isEmpty() && entries.size() < maxNodes) {
            String next = open.pop();
            Optional<ZkEntry> entry = get(next);
            entry.ifPresent(entries::add);
            if (entry.isPresent() && entry.get().childCount() > 0) {
                children(next).forEach(open::push);
            }
        }
        return List.copyOf(entries);
    }

    @Override
    public void close() {
        client.close();
    }

    private void connect() throws IOException, InterruptedException {
        try {
            client.start();
        } catch (Exception e) {
            throw new IOException("cannot connect to ZooKeeper at " + settings.connect(), e);
        }
        if (!client.blockUntilConnectedOrTimedOut()) {
            throw new UnreachableException(settings.connect());
        }
        if (!settings.digest().isEmpty()) {
            handle().addAuthInfo("digest", settings.digest().getBytes(StandardCharsets.UTF_8));
        }
    }

    boolean hasCredentials() {
        return !settings.digest().isEmpty();
    }

    ZooKeeper handle() throws IOException, InterruptedException {
        try {
            return client.getZooKeeper();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("lost the connection to ZooKeeper at " + settings.connect(), e);
        }
    }

    /** Paths of the children, last first, as a stack wants them. */
    private List<String> children(String path) throws IOException, InterruptedException {
        try {
            List<String> names = new ArrayList<>(handle().getChildren(path, false));
            names.sort(Collections.reverseOrder());
            String prefix = path.equals("/") ? "/" : path + "/";
            names.replaceAll(name -> prefix + name);
            return List.copyOf(names);
        } catch (KeeperException.NoNodeException e) {
            return List.of();
        } catch (KeeperException e) {
            throw new IOException("cannot list " + path + ": " + e.code(), e);
        }
    }

    private static void requirePath(String path) throws IOException {
        try {
            PathUtils.validatePath(path);
        } catch (IllegalArgumentException e) {
            throw new IOException("not a path: \"" + path + "\": " + e.getMessage(), e);
        }
    }

    private static String readable(String text) {
        try {
            JsonElement json = JsonParser.parseString(text);
            return json.isJsonObject() ? PRETTY.toJson(json) : text;
        } catch (JsonParseException e) {
            return text;
        }
    }
}
