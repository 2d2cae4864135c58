package io.tidemark.cli.acl;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.Principal;
import io.tidemark.model.internal.Hosts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Who, which operations, and on what. */
final class AccessOptions {
    @Option(
            names = "--principal",
            required = true,
            paramLabel = "NAME",
            description =
                    "name of a certificate, user or token, with or without User:; in an ACL, * matches any principal")
    private String principal = "";

    @Option(
            names = "--operation",
            required = true,
            split = ",",
            paramLabel = "OP",
            description =
                    "describe or all; for topics also read, write, create, alter, delete; for groups read, delete; for transactional ids write; for the cluster alter, create, idempotent_write; for settings describe_configs, alter_configs")
    private List<String> operations = new ArrayList<>();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "topic name; in an ACL, a trailing * makes it a prefix; no default")
    private @Nullable String topic;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "consumer group; in an ACL, a trailing * makes it a prefix; no default")
    private @Nullable String group;

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "transactional id; in an ACL, a trailing * makes it a prefix; no default")
    private @Nullable String transactionalId;

    @Option(
            names = "--delegation-token",
            paramLabel = "ID",
            description = "Kafka's resource, which no call is about; no default")
    private @Nullable String token;

    @Option(
            names = "--user-principal",
            paramLabel = "NAME",
            description = "Kafka's resource, which no call is about; no default")
    private @Nullable String user;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "the client's IP address; in an ACL also a range such as 10.0.0.0/8; default: any")
    private String host = Acl.ANY;

    @Option(names = "--cluster", description = "use the cluster as the resource; no default")
    private boolean cluster;

    Principal principal() {
        return checked(() -> new Principal(name(principal)));
    }

    /** Without the type that Kafka's tools put before it. */
    static String name(String principal) {
        String type = Acl.USER + ":";
        return principal.startsWith(type) ? principal.substring(type.length()) : principal;
    }

    /** Of the client to test; empty if none is given. */
    String address() {
        return host.equals(Acl.ANY)
                ? ""
                : Hosts.address(host)
                        .orElseThrow(() -> new CommandFailure(ExitCode.USAGE, "--host must be an IP address"));
    }

    List<Access> accesses() {
        if (Stream.of(topic, group, transactionalId, token, user)
                                .filter(Objects::nonNull)
                                .count()
                        + (cluster ? 1 : 0)
                != 1) {
            throw new CommandFailure(
                    ExitCode.USAGE, "give exactly one of --topic, --group, --transactional-id and --cluster");
        }
        return operations.stream()
                .map(AccessOptions::operation)
                .distinct()
                .map(this::access)
                .toList();
    }

    List<Acl> acls(Acl.Permission permission) {
        return checked(() -> accesses().stream()
                .map(access -> Acl.applicable(
                        permission, name(principal), access, Hosts.address(host).orElse(host)))
                .toList());
    }

    /** As Kafka's tools would store them: the host stays as it is written, and an entry may be one that never applies. */
    List<Acl> strictAcls(Acl.Permission permission, boolean literal, String principalType) {
        return checked(() -> accesses().stream()
                .map(access -> new Acl(permission, name(principal), access, true, host, literal, principalType))
                .toList());
    }

    private Access access(Access.Operation operation) {
        if (topic != null) {
            return Access.toTopic(operation, topic);
        }
        if (transactionalId != null) {
            return Access.toTransactionalId(operation, transactionalId);
        }
        if (token != null) {
            return new Access(operation, Access.ResourceType.DELEGATION_TOKEN, token);
        }
        if (user != null) {
            return new Access(operation, Access.ResourceType.USER, user);
        }
        return group == null ? Access.toCluster(operation) : Access.toGroup(operation, group);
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
