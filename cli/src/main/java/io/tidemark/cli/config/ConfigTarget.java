package io.tidemark.cli.config;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The words of a config command: whose settings, and what follows. Mixed into each of them. */
final class ConfigTarget {
    /** The names that are typed. */
    enum Kind {
        cluster,
        broker,
        topic,
        group,
        loggers
    }

    @Parameters(
            index = "0",
            paramLabel = "cluster|broker|topic|group|loggers",
            description = "scope of the settings; loggers means the log levels of a broker")
    private Kind kind = Kind.cluster;

    @Parameters(
            index = "1..*",
            paramLabel = "ARG",
            description =
                    "broker id, topic name or group id (none for cluster), then any KEY or KEY=VALUE arguments; for diff, the ids or names to compare")
    private List<String> words = new ArrayList<>();

    Kind kind() {
        return kind;
    }

    /** The broker's id, the topic's name or the group's id; empty for the cluster. */
    String name() {
        if (kind == Kind.cluster) {
            return "";
        }
        if (words.isEmpty() || words.getFirst().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "the " + (kind == Kind.loggers ? Kind.broker : kind) + " must be specified");
        }
        return words.getFirst();
    }

    /** The words after the name; fails unless there are that many of what is {@code expected}. */
    List<String> arguments(int least, int most, String expected) {
        List<String> rest = words.subList(name().isEmpty() ? 0 : 1, words.size());
        if (rest.size() < least || rest.size() > most) {
            throw new CommandFailure(ExitCode.USAGE, "expected " + expected + " after \"" + label() + "\"");
        }
        return rest;
    }

    String label() {
        return (kind + " " + name()).strip();
    }

    static int brokerId(String word) {
        if (!word.matches("\\d{1,10}") || Long.parseLong(word) > Integer.MAX_VALUE) {
            throw new CommandFailure(ExitCode.USAGE, "expected a broker id, not \"" + word + "\"");
        }
        return Integer.parseInt(word);
    }
}
