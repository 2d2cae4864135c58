package io.tidemark.cli.console.change;

import io.tidemark.cli.support.Confirmation.Question;
import io.tidemark.text.internal.Escapes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What a command would have asked at a terminal. Pure. */
record Prompts(List<Question> questions) {
    /** What a person must type. */
    Optional<String> name() {
        return questions.stream().map(Question::name).filter(Objects::nonNull).findFirst();
    }

    /** The name is typed as the page shows it, where spaces around it cannot be seen. */
    boolean areAnsweredBy(String typed) {
        return name().map(name -> shown(name).equals(shown(typed))).orElse(true);
    }

    private static String shown(String name) {
        return Escapes.visible(name).strip();
    }

    /** Whether whoever has answered these has answered the later ones too. Their figures may differ. */
    boolean cover(Prompts later) {
        return later.questions.stream()
                .allMatch(each -> questions.stream().anyMatch(own -> Objects.equals(own.name(), each.name())));
    }

    /** Adds the options that answer these and no more, so that the command refuses if it comes to need more. */
    Invocation answer(Invocation command) {
        if (questions.isEmpty()) {
            return command;
        }
        // --yes alone would stand for any name; beside an empty --confirm-name it stands for none.
        boolean needsYes = questions.stream().anyMatch(each -> each.name() == null);
        return (needsYes ? command.flag("--yes") : command).option("--confirm-name", name().orElse(""));
    }

    List<String> lines() {
        return questions.stream().flatMap(each -> each.lines().stream()).toList();
    }

    /** What a dry run has printed besides them. */
    List<String> omitFrom(List<String> printed) {
        Set<String> warnings =
                questions.stream().flatMap(each -> each.warnings().stream()).collect(Collectors.toSet());
        return printed.stream().filter(line -> !warnings.contains(line)).toList();
    }
}
