package io.tidemark.core.config.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The store for tiered topics of a new cluster on one machine, which needs no {@code tidemark tier init}. */
public final class LocalStore {
    /** The key of the object that lets the next cluster write its marker. */
    public static final String INVITATION = "clusters/next";

    private static final String ENABLE = "remote.log.storage.system.enable";
    private static final String URL = "remote.store.url";

    private LocalStore() {}

    /** Prepares the directory and names it in the settings, unless they name another store or turn tiered storage off. */
    public static void addTo(Map<String, String> settings, Path directory) throws IOException {
        settings.putIfAbsent(ENABLE, "true");
        if (!settings.containsKey(URL) && !"false".equalsIgnoreCase(settings.get(ENABLE))) {
            Path invitation = directory.resolve(INVITATION);
            Files.createDirectories(invitation.getParent());
            Files.write(invitation, new byte[0]);
            settings.put(URL, "file://" + directory.toAbsolutePath());
        }
    }
}
