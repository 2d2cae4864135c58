package io.tidemark.sweep;

import java.io.File;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A test once more, on a new instance and with new temporary directories, which stay until this is closed. */
final class TestReplay implements Executable, AutoCloseable {
    private final ReflectiveInvocationContext<Method> call;
    private final List<Path> directories = new ArrayList<>();

    TestReplay(ReflectiveInvocationContext<Method> call) {
        this.call = call;
    }

    @Override
    public void execute() throws Throwable {
        try {
            Object instance = newInstance();
            invokeAll(BeforeEach.class, instance);
            call.getExecutable().setAccessible(true);
            call.getExecutable().invoke(instance, arguments());
            invokeAll(AfterEach.class, instance);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private Object newInstance() throws ReflectiveOperationException, IOException {
        Constructor<?> constructor = call.getTargetClass().getDeclaredConstructor();
        constructor.setAccessible(true);
        Object instance = constructor.newInstance();
        for (Field field : call.getTargetClass().getDeclaredFields()) {
            if (field.isAnnotationPresent(TempDir.class)) {
                field.setAccessible(true);
                field.set(instance, newDirectory());
            }
        }
        return instance;
    }

    private Object[] arguments() throws IOException {
        Object[] arguments = call.getArguments().toArray();
        for (int i = 0; i < arguments.length; i++) {
            if (call.getExecutable().getParameters()[i].isAnnotationPresent(TempDir.class)) {
                arguments[i] = newDirectory();
            }
        }
        return arguments;
    }

    private void invokeAll(Class<? extends Annotation> mark, Object instance) throws ReflectiveOperationException {
        for (Method method : call.getTargetClass().getDeclaredMethods()) {
            if (method.isAnnotationPresent(mark)) {
                method.setAccessible(true);
                method.invoke(instance);
            }
        }
    }

    private Path newDirectory() throws IOException {
        Path directory = Files.createTempDirectory("tidemark-sweep");
        directories.add(directory);
        return directory;
    }

    @Override
    public void close() throws IOException {
        for (Path directory : directories) {
            try (Stream<Path> all = Files.walk(directory)) {
                all.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }
}
