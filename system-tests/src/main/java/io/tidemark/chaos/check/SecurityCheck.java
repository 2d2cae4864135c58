package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.Attempt;
import io.tidemark.chaos.model.Connections;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.RunFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Whether a secure run was encrypted, kept its outsiders out and let all others in. No fault excuses anything here.
 *
 * @param counts each must be above zero
 */
record SecurityCheck(List<Finding> findings, Map<String, Long> counts) {
    private static final Pattern REFUSAL =
            Pattern.compile("\"principal\":\"([^\"]+)\".*\"outcome\":\"(?:denied|unauthenticated)\"");

    /** The owner calls until the brokers have learned of its rights. */
    private static final Set<String> MAY_BE_REFUSED =
            Set.of(Account.STRANGER.toString(), Account.NEIGHBOUR.toString(), Account.OWNER.toString());

    static SecurityCheck of(RunFolder folder, List<Host> brokers, List<FaultSpan> faults) {
        List<Attempt> attempts = folder.attempts();
        Connections connections = Files.exists(folder.connections())
                ? RunFolder.read(folder.connections(), Connections.class)
                : Connections.NONE;
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("connections with TLS", connections.tls());
        List<Attempt> refused = attempts.stream()
                .filter(attempt -> attempt.result() == Attempt.Result.REFUSED)
                .toList();
        counts.put("calls refused", (long) refused.size());
        for (Attempt.Call call : Attempt.Call.values()) {
            counts.put(
                    call.plural() + " refused under faults",
                    refused.stream()
                            .filter(attempt -> attempt.call() == call && isUnder(faults, attempt))
                            .count());
        }
        return new SecurityCheck(
                List.of(admitted(attempts), stored(folder, brokers), wronglyRefused(folder), plaintext(connections)),
                counts);
    }

    private static boolean isUnder(List<FaultSpan> faults, Attempt attempt) {
        return faults.stream()
                .anyMatch(fault ->
                        fault.beganNanos() <= attempt.timeNanos() && attempt.timeNanos() <= fault.healedNanos());
    }

    private static Finding admitted(List<Attempt> attempts) {
        return Finding.of(
                "outsider-admitted",
                "a broker served a user without the right or the credentials",
                attempts.stream()
                        .filter(attempt -> attempt.result() == Attempt.Result.ADMITTED)
                        .map(attempt -> Example.of(
                                attempt.timeNanos(),
                                attempt.call() + " of " + attempt.account() + " at " + attempt.broker()))
                        .toList());
    }

    /** A write may be stored although its response was lost, or was a refusal. */
    private static Finding stored(RunFolder folder, List<Host> brokers) {
        return Finding.of(
                "outsider-stored",
                "a log holds a record of a user without the right to write",
                brokers.stream()
                        .flatMap(broker -> files(folder.data(broker), Attempt.TOPIC + "-.*"))
                        .flatMap(log -> files(log, ".*\\.log"))
                        .filter(segment -> text(segment).contains(Attempt.FORBIDDEN_VALUE))
                        .map(segment -> Example.of(
                                Example.NO_TIME,
                                folder.root().relativize(segment).toString()))
                        .toList());
    }

    /** By the audit logs: the workload takes a failed call for the effect of a fault, where an application would give up. */
    private static Finding wronglyRefused(RunFolder folder) {
        return Finding.of(
                "wrongly-refused",
                "a broker refused a user who has the rights that the manual asks for",
                files(folder.logs(), "audit-\\d+-refusals.*\\.jsonl")
                        .flatMap(file -> text(file).lines())
                        .filter(line -> REFUSAL.matcher(line)
                                .results()
                                .anyMatch(found -> !MAY_BE_REFUSED.contains(found.group(1))))
                        .map(line -> Example.of(Example.NO_TIME, line))
                        .toList());
    }

    private static Finding plaintext(Connections connections) {
        return new Finding(
                "plaintext", "a connection to a broker did not begin with TLS", connections.plaintext(), 0, List.of());
    }

    private static Stream<Path> files(Path directory, String names) {
        return Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.matches(names))
                .sorted()
                .map(directory::resolve);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
