package io.tidemark.kafkatests;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs the command-line tools of one version of Kafka in this JVM, which saves a second or two for each call. Not thread-safe. */
final class KafkaTools implements AutoCloseable {
    private final URLClassLoader loader;
    private final String bootstrap;

    // The same streams for all calls, because Scala's console keeps the first ones that it sees.
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    /** A tool may catch the exception that stands for its exit and exit again; the first status counts. */
    private final List<Integer> exits = new ArrayList<>();

    KafkaTools(String version, String bootstrap) throws IOException, ReflectiveOperationException {
        this.bootstrap = bootstrap;
        loader = Clients.loader(version);
        Class<?> exit = find("Exit", "org.apache.kafka.common.utils.", "org.apache.kafka.common.utils.internals.");
        Class<?> procedure = loader.loadClass(exit.getName() + "$Procedure");
        exit.getMethod("setExitProcedure", procedure)
                .invoke(null, Proxy.newProxyInstance(loader, new Class<?>[] {procedure}, (proxy, method, arguments) -> {
                    exits.add((Integer) arguments[0]);
                    throw new IllegalStateException("the tool exits");
                }));
    }

    /**
     * Runs a tool against the cluster.
     *
     * @param tool the simple name of its main class
     * @param arguments separated by spaces
     */
    Program run(String tool, String arguments) {
        String server = "--bootstrap-server " + bootstrap;
        // There the option belongs to the subcommand.
        String line = tool.equals("ClusterTool") ? arguments + " " + server : server + " " + arguments;
        List<String> words = List.of(line.split(" "));
        PrintStream realOut = System.out;
        PrintStream realErr = System.err;
        ClassLoader realLoader = Thread.currentThread().getContextClassLoader();
        out.reset();
        err.reset();
        exits.clear();
        try {
            System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
            Thread.currentThread().setContextClassLoader(loader);
            find(
                            tool,
                            "org.apache.kafka.tools.",
                            "org.apache.kafka.tools.reassign.",
                            "org.apache.kafka.tools.consumer.group.",
                            "kafka.admin.")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) words.toArray(String[]::new));
        } catch (InvocationTargetException e) {
            if (exits.isEmpty()) {
                System.err.println(e.getCause());
                exits.add(1);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot run " + tool, e);
        } finally {
            System.setOut(realOut);
            System.setErr(realErr);
            Thread.currentThread().setContextClassLoader(realLoader);
        }
        return new Program(
                Stream.concat(Stream.of(tool), words.stream()).toList(),
                exits.isEmpty() ? 0 : exits.get(0),
                out.toString(StandardCharsets.UTF_8),
                err.toString(StandardCharsets.UTF_8));
    }

    /** Classes move between packages from one version to the next. */
    private Class<?> find(String name, String... packages) throws ClassNotFoundException {
        for (String prefix : packages) {
            if (loader.findResource((prefix + name).replace('.', '/') + ".class") != null) {
                return loader.loadClass(prefix + name);
            }
        }
        throw new ClassNotFoundException(name);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
