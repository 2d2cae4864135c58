package io.tidemark.cli.acl;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Who, which operations, and on what. */
final class AccessOptions {
    @Option(
            names = "--principal",
            required = true,
            paramLabel = "NAME",
            description = "certificate common name; in an ACL, * matches any principal")
    private String principal = "";

    @Option(
            names = "--operation",
            required = true,
            split = ",",
            paramLabel = "OP",
            description = "describe, alter or all; for topics also read, write, create, delete")
    private List<String> operations = new ArrayList<>();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "topic name; in an ACL, a trailing * makes it a prefix; no default")
    private @Nullable String topic;

    @Option(names = "--cluster", description = "use the cluster as the resource instead of a topic; no default")
    private boolean cluster;

    Principal principal() {
        return checked(() -> new Principal(principal));
    }

    List<Access> accesses() {
        String name = topic;
        if (cluster == (name != null)) {
            throw new CommandFailure(ExitCode.USAGE, "give either --topic or --cluster");
        }
        return operations.stream()
                .map(AccessOptions::operation)
                .distinct()
                .map(operation -> name == null ? Access.toCluster(operation) : Access.toTopic(operation, name))
                .toList();
    }

    List<Acl> acls(Acl.Permission permission) {
        return checked(() -> accesses().stream()
                .map(access -> new Acl(permission, principal, access))
                .toList());
    }

    private static Access.Operation operation(String name) {
        return Arrays.stream(Access.Operation.values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.USAGE,
                        "--operation must be one of " + Arrays.toString(Access.Operation.values()) + ", not " + name));
    }

    private static <T> T checked(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }
}
