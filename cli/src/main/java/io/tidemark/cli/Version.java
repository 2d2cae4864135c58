package io.tidemark.cli;

import java.util.Optional;
import picocli.CommandLine.IVersionProvider;

/** The version that the build wrote into the jar. */
final class Version implements IVersionProvider {
    /** Empty where the classes are in no jar. */
    static Optional<String> number() {
        return Optional.ofNullable(Version.class.getPackage().getImplementationVersion());
    }

    static String line() {
        return "tidemark " + number().orElse("(not packaged)");
    }

    @Override
    public String[] getVersion() {
        return new String[] {line()};
    }
}
