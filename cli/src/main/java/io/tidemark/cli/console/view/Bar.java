package io.tidemark.cli.console.view;

/** A part of a whole, for the template {@code bar}. It only illustrates: the figure stands beside it as text. */
public record Bar(double percent) {
    public static Bar of(double part, double whole) {
        return new Bar(whole <= 0 ? 0 : Math.clamp(Math.round(1000 * part / whole), 0, 1000) / 10.0);
    }
}
