package io.tidemark.cli.serde;

import com.google.gson.JsonElement;
import io.tidemark.cli.schema.Scalars;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a {@link FieldFilter} asks of its field, such as {@code >=10}. Immutable. */
final class Comparison {
    private static final Pattern QUOTED = Pattern.compile("(?s)([\"']).*\\1");
    private static final Pattern ONE_TEXT = Pattern.compile("\"[^\"]*+\"|'[^']*+'");
    private static final Pattern SECOND_CONDITION =
            Pattern.compile("(?i)(\\s(and|or)\\s|&&|\\|\\|)\\s*+[^\\s=!~<>&|]++\\s*+(!=|[=~<>])");

    private final String operator;
    private final String operand;
    private final boolean isQuoted;
    private final Quantity kind;

    /** Null if the operand is only text. */
    private final @Nullable BigDecimal amount;

    /** @throws IllegalArgumentException with a message for users */
    Comparison(String operator, String typed) {
        if (!ONE_TEXT.matcher(typed).matches()
                && SECOND_CONDITION.matcher(typed).find()) {
            throw new IllegalArgumentException(
                    "a filter has one condition, without AND or OR; if all of this is its value, put it in quotes");
        }
        this.operator = operator;
        this.isQuoted = QUOTED.matcher(typed).matches();
        String text = isQuoted ? typed.substring(1, typed.length() - 1) : typed;
        this.operand = text;
        this.kind = Stream.of(Quantity.values())
                .filter(each -> each.measure(text) != null)
                .findFirst()
                .orElse(Quantity.NUMBER);
        // A time that was copied from JSON has its quotes.
        this.amount = isQuoted && kind == Quantity.NUMBER ? null : kind.measure(text);
        refuseImpossibleTime();
    }

    /** Records can hold an impossible date, and a MAC address has the form of a time of day: both can still be looked for. */
    private void refuseImpossibleTime() {
        boolean orders = operator.startsWith("<") || operator.startsWith(">");
        boolean isText = !orders && (isQuoted || operator.equals("~"));
        if ((!isText && Quantity.TIMESTAMP.isImpossible(operand))
                || (orders && !isQuoted && Quantity.TIME_OF_DAY.isImpossible(operand))) {
            throw new IllegalArgumentException(operand + " is not a valid date or time"
                    + (orders ? "" : "; to compare it as text, put it in quotes"));
        }
    }

    /** A string that holds a number counts as one, because 64-bit integers and decimals can be strings in JSON. */
    boolean holdsFor(JsonElement json) {
        String text = json.isJsonPrimitive() ? json.getAsString() : json.toString();
        BigDecimal found = amount == null ? null : kind.measure(text);
        int order = found == null ? text.compareTo(operand) : found.compareTo(amount);
        boolean isOrdered = found != null || isOrderedAsText(json);
        boolean isEqual = order == 0 && !(isQuoted && json.isJsonNull());
        return switch (operator) {
            case "~" -> !json.isJsonNull() && text.contains(operand);
            case "!=" -> !isEqual;
            case "<" -> isOrdered && order < 0;
            case "<=" -> isOrdered && order <= 0;
            case ">" -> isOrdered && order > 0;
            case ">=" -> isOrdered && order >= 0;
            default -> isEqual;
        };
    }

    /** A string may hold a time in another form. A number has no unit, so it is neither before nor after a time. */
    private boolean isOrderedAsText(JsonElement json) {
        if (amount == null) {
            return json.isJsonPrimitive();
        }
        return kind != Quantity.NUMBER && Scalars.isString(json) && Quantity.NUMBER.measure(json.getAsString()) == null;
    }
}
