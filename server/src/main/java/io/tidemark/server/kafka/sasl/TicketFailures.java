package io.tidemark.server.kafka.sasl;

import io.tidemark.text.internal.Escapes;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.kerberos.KerberosKey;

/** Says why the JDK has refused a ticket, and whether its client should try again. Pure. */
final class TicketFailures {
    private static final int MAX_REASON_CHARS = 300;

    /** The error code of RFC 4120, 7.5.9. It is only in the text, since the JDK does not export its exception. */
    private static final Pattern CODE = Pattern.compile("\\((\\d+)\\)");

    private TicketFailures() {}

    /** The verdict on a ticket that a key has opened; empty if another key may do better. */
    static Optional<SaslStep> ofOpened(String detail) {
        Matcher code = CODE.matcher(detail);
        return switch (code.find() ? code.group(1) : "") {
            case "32" -> Optional.of(refuse("the ticket has expired"));
            // Both happen to clients that do nothing wrong, and pass (KAFKA-7119).
            case "33" ->
                Optional.of(retry("the ticket is not valid yet; compare the clocks of the KDC and the broker"));
            case "34" -> Optional.of(retry("the request is a replay"));
            case "37" -> Optional.of(refuse("the clocks of the client and the broker differ by too much"));
            default -> Optional.empty();
        };
    }

    /** @param failures the JDK's, for each key that was tried */
    static SaslStep ofKey(TicketLabel label, List<KerberosKey> keys, Collection<String> failures) {
        List<Integer> versions = keys.stream()
                .filter(label::names)
                .map(KerberosKey::getVersionNumber)
                .toList();
        if (versions.isEmpty()) {
            return refuse("the ticket is for " + label.service() + ", for which this listener has no key");
        }
        String ticket = "the ticket is for version " + label.keyVersion() + " of the key of " + label.service();
        if (versions.stream().allMatch(version -> version > 0 && version < label.keyVersion())) {
            // A KDC uses a new key at once, before anybody can have copied it to the broker.
            return retry(ticket + ", which the keytab does not have yet");
        }
        String detail = failures.stream().findFirst().orElse("no key has its encryption type " + label.keyType());
        return refuse(ticket + (versions.contains(label.keyVersion()) ? ": " : ", which the keytab lacks: ") + detail);
    }

    static String detail(Exception thrown) {
        Throwable cause = Objects.requireNonNullElse(thrown.getCause(), thrown);
        return Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
    }

    /** The client is told the reason: only the KDC knows which users exist. */
    static SaslStep refuse(String reason) {
        return new SaslStep.Failure(text(reason), true);
    }

    private static SaslStep retry(String reason) {
        return new SaslStep.Busy(text(reason));
    }

    private static String text(String reason) {
        return "GSSAPI: " + Escapes.masked(reason, MAX_REASON_CHARS);
    }
}
