package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.view.Chart;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import java.util.List;

/** The page of one topic. */
record TopicDetails(TopicSummary summary, List<Chart> charts, TopicSettings settings, PartitionMap map) {
    Link records() {
        return Section.records(summary.name());
    }

    Link groups() {
        return Section.GROUPS.link().with("topic", summary.name());
    }
}
