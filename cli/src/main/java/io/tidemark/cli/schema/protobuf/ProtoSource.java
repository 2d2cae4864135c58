package io.tidemark.cli.schema.protobuf;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
import io.tidemark.cli.schema.SchemaText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prepares text for Wire's parser, which recurses without a limit, and takes quadratic time for comments and long names. */
final class ProtoSource {
    /** As for messages in protoc. */
    private static final int MAX_BRACKETS = 32;

    private static final Pattern OCTAL = Pattern.compile("-?0[0-7]{1,20}+(?![\\w.])");

    private final String text;
    private final StringBuilder kept = new StringBuilder();
    private int at;

    private ProtoSource(String text) {
        this.text = text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** The text with blanks for its comments, so that lines and columns stay. */
    static String checked(SchemaText schema, SchemaSize size) throws SchemaException {
        ProtoSource source = new ProtoSource(schema.text());
        try {
            source.scan(size);
            return source.kept.toString();
        } catch (SchemaException e) {
            long line = 1 + source.kept.chars().filter(c -> c == '\n').count();
            throw error(schema, "line " + line + ": " + e.getMessage());
        }
    }

    static SchemaException error(SchemaText schema, String problem) {
        return new SchemaException(schema.name().isEmpty() ? problem : schema.name() + ", " + problem);
    }

    private void scan(SchemaSize size) throws SchemaException {
        Matcher octal = OCTAL.matcher(text);
        int depth = 0;
        int word = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            word = Character.isLetterOrDigit(c) || "_.-".indexOf(c) >= 0 ? word + 1 : 0;
            SchemaSize.checkName(word);
            depth += "{[<".indexOf(c) >= 0 ? 1 : "}]>".indexOf(c) >= 0 ? -1 : 0;
            if (depth > MAX_BRACKETS) {
                throw new SchemaException("nested deeper than " + MAX_BRACKETS + " levels");
            }
            if (c == '{' || c == ';' || c == ',') {
                size.addDeclaration();
            }
            if (c == '"' || c == '\'') {
                copyString(c);
            } else if (c == '/') {
                blankComment();
            } else if (word == 1 && octal.region(at, text.length()).lookingAt()) {
                // Protobuf reads 010 as 8, and Wire as 10.
                kept.append(Long.parseLong(octal.group(), 8));
                at = octal.end();
            } else {
                kept.append(text.charAt(at++));
            }
        }
    }

    private void copyString(char quote) throws SchemaException {
        int start = at++;
        while (at < text.length() && text.charAt(at) != quote) {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        if (at >= text.length()) {
            throw new SchemaException("a string does not end");
        }
        kept.append(text, start, ++at);
    }

    private void blankComment() throws SchemaException {
        boolean isLine = text.startsWith("//", at);
        int close = text.indexOf(isLine ? "\n" : "*/", at + 2);
        if (!isLine && (close < 0 || !text.startsWith("/*", at))) {
            throw new SchemaException("a comment is malformed");
        }
        int end = close < 0 ? text.length() : isLine ? close : close + 2;
        while (at < end) {
            kept.append(text.charAt(at++) == '\n' ? '\n' : ' ');
        }
    }
}
