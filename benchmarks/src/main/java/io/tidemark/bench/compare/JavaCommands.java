package io.tidemark.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines of Java processes. */
final class JavaCommands {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private JavaCommands() {}

    /** @param flags of the JVM */
    static List<String> java(List<String> flags, String classPath, String mainClass, List<String> arguments) {
        List<String> words = new ArrayList<>();
        words.add(JAVA);
        words.addAll(flags);
        words.add("-cp");
        words.add(classPath);
        words.add(mainClass);
        words.addAll(arguments);
        return words;
    }
}
