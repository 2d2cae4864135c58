package io.tidemark.cli.support;

/**
 * Which of the three standard streams a person sits at. The launch script finds out and says so in a property, for Java
 * itself only knows whether input and output both are.
 */
public record Terminals(boolean input, boolean output, boolean error) {
    /** Digits of the streams that are terminals, such as {@code 02}. */
    static final String PROPERTY = "tidemark.terminals";

    /** Those of this process; none if nobody said. */
    public static Terminals current() {
        return parse(System.getProperty(PROPERTY, ""));
    }

    /** From now on no command of this process prompts or redraws a line: their output is not for the terminal. */
    public static void disown() {
        System.clearProperty(PROPERTY);
    }

    static Terminals parse(String digits) {
        return new Terminals(digits.contains("0"), digits.contains("1"), digits.contains("2"));
    }
}
