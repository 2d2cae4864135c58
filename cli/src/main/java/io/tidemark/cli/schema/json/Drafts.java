package io.tidemark.cli.schema.json;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.FormatKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** The drafts of JSON Schema, with every keyword counted by a {@link Meter}. Not thread-safe. */
final class Drafts {
    /** As in Confluent's registry. */
    static final String DEFAULT = "http://json-schema.org/draft-07/schema#";

    /** The library checks these in linear time. */
    private static final Set<String> FORMATS = Set.of("date", "time", "date-time", "uuid", "ipv4", "uri");

    private static final Pattern DRAFT = Pattern.compile("https?://json-schema\\.org/(.*)schema#?");

    private final Map<String, Dialect> dialects = new HashMap<>();
    private final Meter meter;

    Drafts(Meter meter) {
        this.meter = meter;
    }

    Dialect named(String id) {
        return dialects.computeIfAbsent(id, _ -> countedDialect(standard(id)));
    }

    private static Dialect standard(String id) {
        return switch (DRAFT.matcher(id).replaceFirst("$1")) {
            case "draft-04/" -> Dialects.getDraft4();
            case "draft-06/" -> Dialects.getDraft6();
            case "draft-07/", "" -> Dialects.getDraft7();
            case "draft/2019-09/" -> Dialects.getDraft201909();
            case "draft/2020-12/" -> Dialects.getDraft202012();
            default -> throw new Unusable("the $schema " + id + " is not a known draft");
        };
    }

    private Dialect countedDialect(Dialect standard) {
        return Dialect.builder(standard)
                // A vocabulary would bring the uncounted keywords back.
                .vocabularies(Map::clear)
                .keywords(keywords -> {
                    keywords.putAll(standard.getKeywords());
                    // The content keywords are optional, and would give unchecked text to the JDK's Base64 decoder.
                    keywords.keySet().removeAll(Set.of("contentEncoding", "contentMediaType"));
                    // After draft 4 this is an unknown keyword, which the drafts allow and the library refuses.
                    keywords.remove("id");
                    keywords.replaceAll((name, keyword) ->
                            keyword instanceof FormatKeyword ? keyword : new CountedKeyword(keyword, meter));
                })
                .unknownKeywordFactory((name, context) -> new CountedKeyword(new AnnotationKeyword(name), meter))
                .formatKeywordFactory(formats -> new FormatKeyword(formats) {
                    @Override
                    public KeywordValidator newValidator(
                            SchemaLocation location, JsonNode argument, Schema parent, SchemaContext context) {
                        KeywordValidator validator = FORMATS.contains(argument.asString(""))
                                ? super.newValidator(location, argument, parent, context)
                                : new AnnotationKeyword("format").newValidator(location, argument, parent, context);
                        return meter.counted(validator, argument);
                    }
                })
                .build();
    }

    private record CountedKeyword(Keyword keyword, Meter meter) implements Keyword {
        @Override
        public String getValue() {
            return keyword.getValue();
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode argument, Schema parent, SchemaContext context) throws Exception {
            meter.addKeyword(getValue(), argument);
            return meter.counted(keyword.newValidator(location, argument, parent, context), argument);
        }
    }
}
