package io.tidemark.cli.console.access;

import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.support.Units;
import io.tidemark.model.Acl;
import io.tidemark.model.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The answer to "who may read this topic?". Pure. */
record ReaderView(String topic, boolean isEnforced, List<Row> rows, Pager pager) {
    /** Of the hosts, and of the ACLs, in one row. */
    static final int MAX_LINES = 20;

    /** @param principal empty for all whom no other row names */
    record Row(String principal, Status status, List<String> hosts, List<String> reasons) {
        Link acls() {
            return AclView.ofPrincipal(principal);
        }
    }

    static ReaderView of(Request request, Readers readers) {
        List<Principal> named = readers.named();
        Pager pager = Pager.of(request, "page", Pager.ROWS, named.size());
        List<Row> rows = new ArrayList<>();
        pager.slice(named).forEach(each -> rows.add(row(each.name(), readers.of(each))));
        rows.add(row("", readers.ofOthers()));
        return new ReaderView(readers.topic(), readers.policy().isEnforced(), rows, pager);
    }

    private static Row row(String principal, Readers.Verdict verdict) {
        if (verdict.hosts().isEmpty()) {
            Status status = verdict.isAllowed() ? Status.good("Yes") : Status.neutral("No");
            return new Row(principal, status, List.of(), reasons(verdict));
        }
        List<String> hosts = new ArrayList<>(shortened(verdict.hosts().entrySet().stream()
                .map(each -> from(each.getKey(), each.getValue()))
                .toList()));
        hosts.add(from("other hosts", verdict.isAllowed()));
        return new Row(principal, Status.warning("From some hosts"), hosts, reasons(verdict));
    }

    private static String from(String host, boolean isAllowed) {
        return (isAllowed ? "yes" : "no") + " from " + host;
    }

    private static List<String> reasons(Readers.Verdict verdict) {
        if (verdict.isExempt()) {
            return List.of("ACLs do not apply to a super user or a broker");
        } else if (verdict.acls().isEmpty()) {
            return List.of(
                    verdict.isAllowed()
                            ? "No ACL is about this topic, and allow.everyone.if.no.acl.found is true"
                            : "No ACL allows it");
        }
        return shortened(verdict.acls().stream().map(Acl::toString).toList());
    }

    private static List<String> shortened(List<String> lines) {
        int more = lines.size() - MAX_LINES;
        return more <= 0
                ? lines
                : Stream.concat(lines.stream().limit(MAX_LINES), Stream.of("and " + Units.count(more) + " more"))
                        .toList();
    }
}
