package io.tidemark.cli.acl;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark acl}. */
@Command(
        name = "acl",
        description = "Manage and test access control lists (ACLs).",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark acl list", "  tidemark acl create --principal app --operation read --topic orders"},
        subcommands = {AclCommand.Show.class, AclCommand.Create.class, AclCommand.Delete.class, AclCommand.Test.class})
public final class AclCommand {
    private static final Listing<Acl> LISTING = Listing.<Acl>of(AclCommand::json, Acl::toString)
            .text("PERMISSION", acl -> acl.permission().name())
            .text("PRINCIPAL", Acl::principalInWords)
            .text("OPERATION", acl -> acl.access().operation() + (acl.strict() ? " (strict)" : ""))
            .text("RESOURCE", Acl::resourceInWords)
            .text("HOST", Acl::host);

    private AclCommand() {}

    @Command(
            name = "list",
            description = "List the ACLs.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark acl list", "  tidemark acl list --principal app -o json"})
    static final class Show implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Option(
                names = "--principal",
                paramLabel = "NAME",
                description = "only ACLs that apply to this principal; default: all")
        private @Nullable String principal;

        @Override
        public Integer call() {
            List<Acl> acls = policy(cluster, output.output()).acls().stream()
                    .filter(acl -> principal == null || appliesTo(acl, principal))
                    .toList();
            output.output().list(LISTING, acls);
            return ExitCode.OK;
        }
    }

    /** What create and delete share. */
    static final class Edit {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private AccessOptions access = new AccessOptions();

        @Mixin
        private DryRun dryRun = new DryRun();

        @Option(names = "--deny", description = "select deny ACLs, which override allow ACLs; default: allow ACLs")
        private boolean deny;

        @Option(
                names = "--strict",
                description = "ACLs that mean exactly what they do in Kafka, even if they never apply; default: off")
        private boolean strict;

        @Option(
                names = "--literal",
                description = "the trailing * is a part of the name; implies --strict; default: off")
        private boolean literal;

        @Option(
                names = "--principal-type",
                paramLabel = "TYPE",
                description = "another type applies to nobody, and implies --strict; default: User")
        private String principalType = Acl.USER;

        List<Acl> acls() {
            Acl.Permission permission = deny ? Acl.Permission.DENY : Acl.Permission.ALLOW;
            return strict || literal || !principalType.equals(Acl.USER)
                    ? access.strictAcls(permission, literal, principalType)
                    : access.acls(permission);
        }

        /** Lists what made a difference, and answers whether anything did. */
        boolean apply(AclChange change, String verb) {
            Output out = output.output();
            policy(cluster, out);
            AclChange effect = cluster.ask("cannot change the ACLs", admin -> admin.alterAcls(change, dryRun.effect()));
            List<Acl> changed = change.create().isEmpty() ? effect.delete() : effect.create();
            out.list(LISTING, changed);
            out.remark(changed.size() + " of " + acls().size() + (dryRun.isAsked() ? " would be " : " ") + verb);
            return !changed.isEmpty();
        }
    }

    @Command(
            name = "create",
            description = {"Create one ACL per operation.", "Existing ACLs are left unchanged."},
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark acl create --principal app --operation read,write --topic 'eu.*'",
                "  tidemark acl create --principal app --operation read --group billing",
                "  tidemark acl create --principal ops --operation alter --cluster"
            })
    static final class Create implements Callable<Integer> {
        @Mixin
        private Edit edit = new Edit();

        @Override
        public Integer call() {
            edit.apply(new AclChange(edit.acls(), List.of()), "created");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "delete",
            description = {
                "Delete ACLs.",
                "The options must match those used to create them. Exit code 2 if none matches."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark acl delete --principal app --operation write --topic 'eu.*'",
                "  tidemark acl delete --principal ops --operation alter --cluster --yes"
            })
    static final class Delete implements Callable<Integer> {
        @Mixin
        private Edit edit = new Edit();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            List<Acl> acls = edit.acls();
            confirmation.require(
                    "This deletes " + acls + ", which also affects connected clients.", "no ACL was deleted");
            return edit.apply(new AclChange(List.of(), acls), "deleted") ? ExitCode.OK : ExitCode.CHECK_FAILED;
        }
    }

    @Command(
            name = "test",
            description = {"Check whether the ACLs allow an operation.", "Exit code 2 if they do not."},
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark acl test --principal app --operation write --topic orders",
                "  tidemark acl test --principal ops --operation alter --cluster -o json"
            })
    static final class Test implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private AccessOptions access = new AccessOptions();

        @Override
        public Integer call() {
            Principal principal = access.principal();
            List<Access> needed = access.accesses();
            String host = access.address();
            AclPolicy policy = policy(cluster, output.output());
            if (host.isEmpty() && policy.dependsOnHost(principal)) {
                output.output().note("ACLs that name a host are left out; give --host to include them");
            }
            Optional<String> objection = policy.isExempt(principal)
                    ? Optional.empty()
                    : needed.stream()
                            .flatMap(each -> policy.objection(principal, host, each).stream())
                            .findFirst();
            JsonObject json = new JsonObject();
            json.addProperty("allowed", objection.isEmpty());
            json.addProperty("reason", objection.orElse(null));
            json.addProperty("enforced", policy.isEnforced());
            output.output()
                    .sentence(
                            json,
                            objection.isEmpty() ? "allowed" : "denied",
                            objection.map(why -> "denied: " + why).orElse("allowed"));
            return objection.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
        }
    }

    /** Warns if it is not enforced. */
    private static AclPolicy policy(ClusterOptions cluster, Output output) {
        AclPolicy policy = cluster.ask("cannot read the ACLs", Admin::describeAcls);
        if (!policy.isEnforced()) {
            output.note("ACLs are not enforced: the responding broker has acl.enable=false");
        }
        return policy;
    }

    /** Whether the entry names this principal, or all. */
    public static boolean appliesTo(Acl acl, String principal) {
        return acl.principalType().equals(Acl.USER)
                && List.of(AccessOptions.name(principal), Acl.ANY).contains(acl.principal());
    }

    /** An ACL as lists and exports show it. */
    public static JsonObject json(Acl acl) {
        JsonObject json = new JsonObject();
        json.addProperty("permission", acl.permission().name());
        json.addProperty("principal", acl.principal());
        json.addProperty("operation", acl.access().operation().name());
        json.addProperty("resource", acl.access().type().name());
        json.addProperty("name", acl.access().name());
        if (acl.strict()) {
            json.addProperty("strict", true);
        }
        if (!acl.host().equals(Acl.ANY)) {
            json.addProperty("host", acl.host());
        }
        if (acl.literal()) {
            json.addProperty("literal", true);
        }
        if (!acl.principalType().equals(Acl.USER)) {
            json.addProperty("principalType", acl.principalType());
        }
        return json;
    }
}
