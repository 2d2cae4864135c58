package io.tidemark.chaos.workload;

import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;

/** Loads this package a second time, linked to the newest Kafka client. All other classes are shared with the harness. */
public final class NewestKafkaClient extends URLClassLoader {
    static final String PROPERTY = "tidemark.chaos.newestKafkaClient";

    private NewestKafkaClient(URL jar) {
        super(
                new URL[] {
                    jar, Workload.class.getProtectionDomain().getCodeSource().getLocation()
                },
                Workload.class.getClassLoader());
    }

    /** Throws {@link IllegalArgumentException} unless the property names a file. */
    public static Path jar() {
        Path jar = Path.of(System.getProperty(PROPERTY, ""));
        if (!Files.isRegularFile(jar)) {
            throw new IllegalArgumentException("--queues, --transactions and --other-clients need -D" + PROPERTY
                    + "=system-tests/target/chaos-lib/newest/kafka-clients.jar");
        }
        return jar;
    }

    static ClassLoader loader() {
        try {
            return new NewestKafkaClient(jar().toUri().toURL());
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("org.apache.kafka.") && !name.startsWith(Workload.class.getPackageName() + ".")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
    }
}
