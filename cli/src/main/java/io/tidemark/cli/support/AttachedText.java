package io.tidemark.cli.support;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Takes what follows {@code =} as the option's text, even if it looks like another option. */
public final class AttachedText implements CommandLine.IParameterPreprocessor {
    @Override
    public boolean preprocess(
            Stack<String> words, CommandSpec command, CommandLine.Model.ArgSpec option, Map<String, Object> info) {
        if (!"=".equals(info.get("separator")) || !words.peek().startsWith("-") || option.getValue() != null) {
            return false;
        }
        option.setValue(words.pop());
        return true;
    }
}
