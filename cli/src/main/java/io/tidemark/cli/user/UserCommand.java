package io.tidemark.cli.user;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.Principal;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.User;
import io.tidemark.model.UserChange;
import io.tidemark.runtime.SystemRandomness;
import io.tidemark.text.internal.Escapes;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark user}. */
@Command(
        name = "user",
        description = "Manage the SASL users of Kafka clients.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark user create app", "  tidemark user list"},
        subcommands = {
            UserCommand.Show.class,
            UserCommand.Create.class,
            UserCommand.SetPassword.class,
            UserCommand.Delete.class
        })
public final class UserCommand {
    private UserCommand() {}

    /** Each with its iterations. */
    public static String mechanisms(User user) {
        return user.iterations().entrySet().stream()
                .map(each -> each.getKey().saslName() + " (" + each.getValue() + ")")
                .collect(Collectors.joining(", "));
    }

    @Command(
            name = "list",
            description = "List the users and their mechanisms.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark user list", "  tidemark user list -o json"})
    static final class Show implements Callable<Integer> {
        private static final Listing<User> LISTING = Listing.<User>of(
                        Show::json, user -> user.name().name())
                .text("USER", user -> user.name().name())
                .text("MECHANISMS (ITERATIONS)", UserCommand::mechanisms);

        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            output.output().list(LISTING, cluster.ask("cannot list the users", Admin::describeUsers));
            return ExitCode.OK;
        }

        private static JsonObject json(User user) {
            JsonObject iterations = new JsonObject();
            user.iterations().forEach((mechanism, count) -> iterations.addProperty(mechanism.saslName(), count));
            JsonObject json = new JsonObject();
            json.addProperty("name", user.name().name());
            json.add("iterations", iterations);
            return json;
        }
    }

    /** What the commands that change a user share. */
    static final class Edit {
        @Parameters(paramLabel = "USER", description = "the user's name, which is its principal in ACLs")
        private String name = "";

        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private DryRun dryRun = new DryRun();

        Principal user() {
            try {
                return UserChange.requireClient(new Principal(name));
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(ExitCode.USAGE, "invalid user name: " + e.getMessage());
            }
        }

        int apply(
                UserChange.Kind kind, Principal user, List<ScramCredential> credentials, String done, String planned) {
            UserChange change = UserChange.of(kind, user, credentials);
            UserChange.Result result =
                    cluster.ask("cannot change user " + name, admin -> admin.alterUser(change, dryRun.effect()));
            if (result == UserChange.Result.ALREADY_EXISTS) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "user " + name + " already exists",
                        "tidemark user set-password " + Escapes.shellWord(name));
            } else if (result == UserChange.Result.NOT_FOUND) {
                throw notFound();
            }
            JsonObject json = new JsonObject();
            json.addProperty("name", name);
            json.addProperty("changed", !dryRun.isAsked());
            output.output().sentence(json, name, (dryRun.isAsked() ? planned : done) + " user " + name + ".");
            return ExitCode.OK;
        }

        private CommandFailure notFound() {
            return new CommandFailure(ExitCode.FAILED, "user " + name + " does not exist", "tidemark user list");
        }
    }

    @Command(
            name = "create",
            description = {
                "Create a user.",
                "The password is hashed here and is not sent. Grant rights with tidemark acl create."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark user create app", "  tidemark user create app --password-file app.password"})
    static final class Create implements Callable<Integer> {
        @Mixin
        private Edit edit = new Edit();

        @Mixin
        private PasswordOptions password = new PasswordOptions();

        @Override
        public Integer call() {
            return edit.apply(
                    UserChange.Kind.CREATE,
                    edit.user(),
                    password.credentials(new SystemRandomness()),
                    "Created",
                    "Would create");
        }
    }

    @Command(
            name = "set-password",
            description = {
                "Change a user's password.",
                "The old password stops working for all mechanisms. Open connections stay open."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark user set-password app",
                "  tidemark user set-password app --password-stdin --iterations 8192"
            })
    static final class SetPassword implements Callable<Integer> {
        @Mixin
        private Edit edit = new Edit();

        @Mixin
        private PasswordOptions password = new PasswordOptions();

        @Override
        public Integer call() {
            return edit.apply(
                    UserChange.Kind.REPLACE,
                    edit.user(),
                    password.credentials(new SystemRandomness()),
                    "Changed the password of",
                    "Would change the password of");
        }
    }

    @Command(
            name = "delete",
            description = {
                "Delete a user.",
                "Its ACLs and open connections remain. Delete the ACLs to end its access at once."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark user delete app", "  tidemark user delete app --yes"})
    static final class Delete implements Callable<Integer> {
        @Mixin
        private Edit edit = new Edit();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            Principal user = edit.user();
            confirmation.require("User " + user + " will no longer be able to connect.", "the user was not deleted");
            return edit.apply(UserChange.Kind.DELETE, user, List.of(), "Deleted", "Would delete");
        }
    }
}
