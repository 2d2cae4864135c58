package io.tidemark.cli.console.access;

import io.tidemark.cli.acl.AclCommand;
import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Rows;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The list of ACLs. Pure. */
record AclView(AclPolicy policy, Columns.Table<Row> table, Map<String, FieldValue> form) {
    private static final Columns<Acl> COLUMNS = Columns.<Acl>none()
            .text("Principal", Acl::principalInWords)
            .text("Permission", Acl::permission)
            .text("Operation", acl -> acl.access().operation().name())
            .text("Resource", acl -> acl.access().type() + " " + acl.access().name())
            .text("Host", Acl::host);

    record Row(Acl acl) {
        Status status() {
            return acl.permission() == Acl.Permission.ALLOW ? Status.good("Allow") : Status.bad("Deny");
        }
    }

    static AclView of(Request request, AclPolicy policy) {
        String principal = request.text("principal");
        List<Acl> found = policy.acls().stream()
                .filter(acl -> principal.isEmpty() || AclCommand.appliesTo(acl, principal))
                .filter(acl -> Rows.isFound(request, acl.principalInWords(), acl.resourceInWords(), acl.host()))
                .sorted(Comparator.comparing(Acl::principal))
                .toList();
        return new AclView(
                policy, COLUMNS.table(request, found, Row::new), request.form("q", "principal", "sort", "reverse"));
    }

    static Link ofPrincipal(String name) {
        return Section.ACCESS.link().with("principal", name);
    }
}
