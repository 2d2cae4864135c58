package io.tidemark.bench.groups;

/**
 * One measurement.
 *
 * @param series the table's column: a system, or a number of groups
 */
record Figure(GroupRow row, String series, double value) {
    static Figure parse(String line) {
        String[] words = line.split(" ", -1);
        return new Figure(GroupRow.valueOf(words[0]), words[1], Double.parseDouble(words[2]));
    }

    String line() {
        return row + " " + series + " " + value;
    }
}
