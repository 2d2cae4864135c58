package io.tidemark.cli.schema.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves a {@code $ref} among the given documents. It replaces the library's whole lookup, which also reads the class path. */
final class GivenSchemas extends SchemaLoader {
    /** The base of a document without an {@code $id}. It has folders, so that {@code ../a.json} differs from {@code a.json}. */
    static final String BASE = "given://schemas/-/-/-/-/";

    private static final Pattern LEADING_DOTS = Pattern.compile("^(\\.{0,2}/)++");

    private final String rootAddress;
    private final List<Document> documents;
    private final Meter meter;

    GivenSchemas(Document root, List<Document> references, Meter meter) {
        super(List.of(), List.of());
        this.rootAddress = Document.resolve(BASE, root.attribute("$id"));
        this.documents = Stream.concat(references.stream(), Stream.of(root)).toList();
        this.meter = meter;
    }

    @Override
    public InputStreamSource getSchemaResource(AbsoluteIri iri) {
        String address = iri.toString();
        int best =
                documents.stream().mapToInt(each -> match(each, address)).max().orElse(0);
        List<String> texts = documents.stream()
                .filter(each -> best > 0 && match(each, address) == best)
                .map(each -> each.json().toString())
                .distinct()
                .toList();
        if (texts.size() != 1) {
            throw new Unusable("the $ref " + address.replace(BASE, "") + " names "
                    + (texts.isEmpty() ? "none" : "several") + " of the schema's references");
        }
        // One document can be loaded under many addresses.
        meter.addCompiling(200L * documents.size() + 2L * texts.getFirst().length());
        return () -> new ByteArrayInputStream(texts.getFirst().getBytes(UTF_8));
    }

    /** Higher is better, and 0 is none. A name is relative to the document that uses it, so it may be only the end of the address. */
    private int match(Document document, String address) {
        String name = document.name();
        if (address.equals(name)
                || address.equals(document.attribute("$id"))
                || address.equals(Document.resolve(rootAddress, name))) {
            return Integer.MAX_VALUE;
        }
        String end = LEADING_DOTS.matcher(name).replaceFirst("");
        return address.endsWith("/" + end) || address.endsWith(":" + end) ? end.length() : 0;
    }
}
