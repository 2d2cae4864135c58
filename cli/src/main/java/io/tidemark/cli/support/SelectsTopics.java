package io.tidemark.cli.support;

import java.util.List;

/** A command that tells its caller which topics its options name, so that the caller need not parse them. */
public interface SelectsTopics {
    /** Empty until the command has looked them up. */
    List<String> selectedTopics();
}
