package io.tidemark.cli.group;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.tidemark.cli.support.Document;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The CSV of {@code kafka-consumer-groups --export}: rows of topic, partition and offset, after the group if it has several. Also as a
 * spreadsheet saves it: with semicolons or tabs, a header, or empty rows and columns.
 */
final class OffsetsCsv {
    private static final List<String> WITH_GROUP =
            List.of(OffsetsFile.GROUP, OffsetsFile.TOPIC, OffsetsFile.PARTITION, OffsetsFile.OFFSET);
    private static final List<String> WITHOUT_GROUP = WITH_GROUP.subList(1, WITH_GROUP.size());

    /** What is left of a first line such as {@code sep=;}. */
    private static final List<String> EXCEL_HINT = List.of("sep=");

    /** The last separator of the first row: an earlier one may be part of a group id. */
    private static final Pattern SEPARATOR = Pattern.compile("(?m)([,;\\t])[^,;\\t\\r\\n]*+$");

    private OffsetsCsv() {}

    static List<OffsetsFile.Entry> read(String text) {
        List<OffsetsFile.Entry> entries = new ArrayList<>();
        List<String> columns = List.of();
        for (CsvRecord row : rows(text)) {
            long line = row.getStartingLineNumber();
            List<String> cells = cells(row);
            if (cells.isEmpty() || (line == 1 && cells.equals(EXCEL_HINT))) {
                continue;
            }
            if (columns.isEmpty()) {
                columns = cells.stream()
                        .map(cell -> cell.toLowerCase(Locale.ROOT))
                        .toList();
                // A row of data ends in a number, whatever its topic is called.
                if (columns.containsAll(WITHOUT_GROUP) || WITH_GROUP.contains(columns.getLast())) {
                    checkHeader(line, columns);
                    continue;
                }
                columns = cells.size() > WITHOUT_GROUP.size() ? WITH_GROUP : WITHOUT_GROUP;
            }
            OffsetsFile.require(
                    cells.size() == columns.size(),
                    line,
                    "expected the fields " + String.join(",", columns) + ", found " + cells.size() + ": "
                            + Document.quote(String.join(",", cells)));
            Map<String, String> fields = new TreeMap<>();
            for (int i = 0; i < cells.size(); i++) {
                fields.put(columns.get(i), cells.get(i));
            }
            entries.add(OffsetsFile.entry(line, fields));
        }
        return entries;
    }

    private static void checkHeader(long line, List<String> columns) {
        WITHOUT_GROUP.forEach(
                column -> OffsetsFile.require(columns.contains(column), line, "the header has no column " + column));
        for (String column : columns) {
            OffsetsFile.require(
                    WITH_GROUP.contains(column) && columns.indexOf(column) == columns.lastIndexOf(column),
                    line,
                    "the column " + Document.quote(column) + " is unknown or repeated");
        }
    }

    private static List<String> cells(CsvRecord row) {
        List<String> cells = row.getFields().stream().map(String::strip).toList();
        int width = cells.size();
        while (width > 0 && cells.get(width - 1).isEmpty()) {
            width--;
        }
        return cells.subList(0, width);
    }

    private static List<CsvRecord> rows(String text) {
        Matcher separator = SEPARATOR.matcher(text.strip());
        List<CsvRecord> rows = new ArrayList<>();
        try (CsvReader<CsvRecord> reader = CsvReader.builder()
                .fieldSeparator(separator.find() ? separator.group(1).charAt(0) : ',')
                .skipEmptyLines(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .ofCsvRecord(text)) {
            reader.forEach(rows::add);
            return rows;
        } catch (CsvParseException | IOException e) {
            long line = rows.isEmpty() ? 1 : rows.getLast().getStartingLineNumber() + 1;
            throw OffsetsFile.error(line, "malformed CSV; check its quotes");
        }
    }
}
