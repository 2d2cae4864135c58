package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;

/** The form that deletes a group or a queue. It checks nothing, because the dry run of {@code group delete} does. */
record DeleteForm(Link action, String kind) {
    static final String PATH = "group-delete";

    static DeleteForm of(Group group) {
        return new DeleteForm(
                Link.to(PATH).with("id", group.id()), group.description().isQueue() ? "queue" : "group");
    }

    static Change change(Request request) {
        String id = request.text("id");
        return new Change(
                Section.GROUPS,
                "Delete group " + Group.title(id),
                Invocation.of("group", "delete").argument(id),
                Section.group(id),
                Section.GROUPS.link());
    }
}
