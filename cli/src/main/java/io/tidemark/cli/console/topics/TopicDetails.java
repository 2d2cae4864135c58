package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.view.Chart;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The page of one topic.
 *
 * @param actions null if changes are not allowed
 */
record TopicDetails(
        TopicSummary summary,
        List<Chart> charts,
        TopicSettings settings,
        PartitionMap map,
        @Nullable TopicActions actions) {
    Link records() {
        return Section.records(summary.name());
    }

    Link readers() {
        return Section.readers(summary.name());
    }

    Link groups() {
        return Section.GROUPS.link().with("topic", summary.name());
    }
}
