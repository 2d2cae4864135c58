package io.tidemark.cli.console.access;

import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Rows;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.user.UserCommand;
import io.tidemark.model.Principal;
import io.tidemark.model.User;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The list of SASL users. Pure. */
record UserView(Columns.Table<Row> table, Map<String, FieldValue> form) {
    private static final Columns<User> COLUMNS = Columns.<User>none()
            .text("User", user -> user.name().name())
            .unsorted("Mechanisms (iterations)")
            .unsorted("Rights");

    record Row(Principal name, String mechanisms, boolean isSuper) {
        Link acls() {
            return AclView.ofPrincipal(name.name());
        }
    }

    static UserView of(Request request, List<User> users, List<Principal> superUsers) {
        List<User> found = users.stream()
                .filter(user -> Rows.isFound(request, user.name().name()))
                .sorted(Comparator.comparing(user -> user.name().name()))
                .toList();
        return new UserView(
                COLUMNS.table(
                        request,
                        found,
                        user -> new Row(user.name(), UserCommand.mechanisms(user), superUsers.contains(user.name()))),
                request.form("q", "sort", "reverse"));
    }
}
