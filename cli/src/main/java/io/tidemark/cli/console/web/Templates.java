package io.tidemark.cli.console.web;

import com.samskivert.mustache.BasicCollector;
import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import io.tidemark.text.internal.Escapes;
import java.io.StringReader;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Renders the Mustache templates. Every value is escaped as HTML, and its control, bidirectional and invisible characters are written out
 * as the command line does. A name that the model lacks is an error. Thread-safe.
 *
 * <p>A template sees a map's keys, the methods that Tidemark's classes declare, and {@code any} of a collection that is not empty. Null,
 * false, an empty text and an empty list skip a section.
 */
public final class Templates {
    private static final Mustache.Compiler COMPILER = Mustache.compiler()
            .strictSections(true)
            .nullValue("")
            .withCollector(new Models())
            .withFormatter(
                    value -> value instanceof FieldValue field ? field.text() : Escapes.visible(value.toString()))
            .withLoader(name -> new StringReader(source(name)));
    private static final Map<String, Template> COMPILED = new ConcurrentHashMap<>();

    private Templates() {}

    /** @param name of a file in {@code templates}, without {@code .html} */
    public static String render(String name, Object model) {
        return compiled(name).execute(model);
    }

    /** The value for a section at whose place another template is rendered. */
    public static Object nested(String name, Object model) {
        return (Mustache.Lambda) (fragment, out) -> compiled(name).execute(model, out);
    }

    private static Template compiled(String name) {
        return COMPILED.computeIfAbsent(name, _ -> COMPILER.compile(source(name)));
    }

    private static String source(String name) {
        return Assets.read(Assets.OWN + "templates/" + name + ".html");
    }

    /** The library's own would also look into the JDK's classes, where a text's {@code lines} would hide that of the model around it. */
    private static final class Models extends BasicCollector {
        /** The library's own test for an empty text would write out the whole model of each section. */
        @Override
        public @Nullable Iterator<?> toIterator(Object value) {
            Object text = value instanceof FieldValue field ? field.text() : value;
            return "".equals(text) ? Collections.emptyIterator() : super.toIterator(value);
        }

        @Override
        public Mustache.@Nullable VariableFetcher createFetcher(Object context, String name) {
            if (context instanceof Collection<?> && name.equals("any")) {
                return (collection, _) -> !((Collection<?>) collection).isEmpty();
            }
            if (!context.getClass().getName().startsWith("io.tidemark.")) {
                return context instanceof Map<?, ?> ? super.createFetcher(context, name) : null;
            }
            for (Method method : context.getClass().getDeclaredMethods()) {
                if (method.getName().equals(name) && method.getParameterCount() == 0) {
                    method.setAccessible(true);
                    return (model, _) -> method.invoke(model);
                }
            }
            return null;
        }

        @Override
        public <K, V> Map<K, V> createFetcherCache() {
            return new ConcurrentHashMap<>();
        }
    }
}
