package io.tidemark.cli.profile;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Document;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PropertyTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code tidemark profile}. */
@Command(
        name = "profile",
        description = "Manage named settings for clusters.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark profile create prod -b b1:9092,b2:9092 --read-only", "  tidemark profile use prod"},
        subcommands = {
            ProfileCommand.Create.class,
            ProfileCommand.ListAll.class,
            ProfileCommand.Use.class,
            ProfileCommand.Show.class,
            ProfileCommand.Delete.class
        })
public final class ProfileCommand {
    private ProfileCommand() {}

    abstract static class Subcommand implements Callable<Integer> {
        @Mixin
        OutputOption output = new OutputOption();

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public final Integer call() throws IOException {
            ProfileOptions options = ProfileOptions.of(spec);
            run(options, options.store(spec));
            return ExitCode.OK;
        }

        abstract void run(ProfileOptions options, ProfileStore store) throws IOException;

        final void report(String name, String sentence) {
            JsonObject json = new JsonObject();
            json.addProperty("name", name);
            output.output().sentence(json, name, sentence);
        }
    }

    @Command(
            name = "create",
            description = {"Create a profile.", "With --read-only, the profile is read-only. No cluster is contacted."},
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark profile create dev -b 127.0.0.1:9092",
                "  tidemark profile create prod -b b1:9092 --cluster-id $ID --read-only"
            })
    static final class Create extends Subcommand {
        @Parameters(paramLabel = "NAME", description = "name of the new profile")
        private String name = "";

        @Option(
                names = {"-b", "--bootstrap"},
                paramLabel = "HOST:PORT,..",
                required = true,
                description = "bootstrap brokers")
        private String bootstrap = "";

        @Option(
                names = "--cluster-id",
                paramLabel = "ID",
                description = "refuse any other cluster; cluster info shows the id; default: any cluster")
        private @Nullable String clusterId;

        @Option(
                names = "--tls-ca",
                paramLabel = "FILE",
                description = "use TLS and trust these CAs (PEM); default: plaintext")
        private @Nullable Path ca;

        @Option(names = "--tls-cert", paramLabel = "FILE", description = "client certificate (PEM); default: none")
        private @Nullable Path certificate;

        @Option(
                names = "--tls-key",
                paramLabel = "FILE",
                description = "client private key (PEM); default: read from the --tls-cert file")
        private @Nullable Path key;

        @Option(names = "--token-file", paramLabel = "FILE", description = "file with a bearer token; default: none")
        private @Nullable Path token;

        @Option(
                names = "--oauth-config",
                paramLabel = "FILE",
                description = "properties file with the sasl.* keys for bearer tokens; default: none")
        private @Nullable Path oauth;

        @Option(
                names = "--digest-file",
                paramLabel = "FILE",
                description = "ZooKeeper's user:password, for tidemark zk; default: none")
        private @Nullable Path digest;

        @Option(names = "--registry", paramLabel = "URL", description = "schema registry; default: none")
        private @Nullable String registry;

        @Option(
                names = "--registry-ca",
                paramLabel = "FILE",
                description = "trust these CAs (PEM) for the registry; default: those of the JVM")
        private @Nullable Path registryCa;

        @Option(
                names = "--registry-basic-file",
                paramLabel = "FILE",
                description = "file with user:password for the registry; default: none")
        private @Nullable Path registryBasic;

        @Option(
                names = "--registry-token-file",
                paramLabel = "FILE",
                description = "file with a bearer token for the registry; default: none")
        private @Nullable Path registryToken;

        @Option(names = "--replace", description = "replace a profile of this name; default: refuse")
        private boolean replace;

        @Override
        void run(ProfileOptions options, ProfileStore store) throws IOException {
            Profile profile = profile(options, store.ownFile());
            if (!replace && store.all().containsKey(name)) {
                throw new CommandFailure(ExitCode.FAILED, "profile " + name + " already exists", "add --replace");
            }
            store.edit(profiles -> profiles.put(name, profile));
            report(name, "created profile " + name + " in " + store.ownFile());
            output.output().progress("next: tidemark profile use " + name);
        }

        /** Checked by the file's reader, so that what is written can be read. */
        private Profile profile(ProfileOptions options, Path file) {
            JsonObject json = new JsonObject();
            json.addProperty("bootstrap", bootstrap);
            json.addProperty("clusterId", clusterId);
            json.addProperty("readOnly", options.isReadOnlyGiven());
            json.addProperty("tlsCa", absolute(ca));
            json.addProperty("tlsCert", absolute(certificate));
            json.addProperty("tlsKey", absolute(key));
            json.addProperty("tokenFile", absolute(token));
            json.addProperty("oauthConfig", absolute(oauth));
            json.addProperty("digestFile", absolute(digest));
            json.addProperty("registry", registry);
            json.addProperty("registryCa", absolute(registryCa));
            json.addProperty("registryBasicFile", absolute(registryBasic));
            json.addProperty("registryTokenFile", absolute(registryToken));
            json.entrySet().removeIf(entry -> entry.getValue().isJsonNull());
            try {
                return Profile.parse(name, file, Document.parse(json.toString(), warning -> {}));
            } catch (IllegalArgumentException e) {
                String problem =
                        String.valueOf(e.getMessage()).replaceAll("^(the document|[.:]) ?| \\(line \\d+\\)$", "");
                throw new CommandFailure(ExitCode.USAGE, "invalid profile: " + problem);
            }
        }

        private static @Nullable String absolute(@Nullable Path path) {
            return path == null ? null : path.toAbsolutePath().toString();
        }
    }

    @Command(
            name = "list",
            description = "List the profiles, and mark the one in effect.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark profile list", "  tidemark profile list -o name"})
    static final class ListAll extends Subcommand {
        @Override
        void run(ProfileOptions options, ProfileStore store) throws IOException {
            String selected = options.selected(store);
            output.output()
                    .list(
                            Listing.<Profile>of(profile -> json(profile, selected), Profile::name)
                                    .text("NAME", Profile::name)
                                    .text("CURRENT", profile -> profile.name().equals(selected) ? "yes" : "-")
                                    .text("READ-ONLY", profile -> profile.readOnly() ? "yes" : "-")
                                    .text(
                                            "CLUSTER ID",
                                            profile -> profile.clusterId().orElse("-"))
                                    .text(
                                            "BOOTSTRAP",
                                            profile -> Objects.requireNonNull(
                                                    profile.settings().get(Profile.Setting.bootstrap))),
                            store.all().values());
        }
    }

    @Command(
            name = "use",
            description = "Make a profile the current one, in all of this user's shells.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark profile use prod", "  tidemark profile use none"})
    static final class Use extends Subcommand {
        @Parameters(paramLabel = "PROFILE", description = "profile name, or none")
        private String name = "";

        @Override
        void run(ProfileOptions options, ProfileStore store) throws IOException {
            store.use(name.equals(Profile.NONE) ? name : store.require(name).name());
            report(name, "the current profile is " + name);
            if (!options.selected(store).equals(name)) {
                output.output().note("TIDEMARK_PROFILE or --profile overrides it here");
            }
        }
    }

    @Command(
            name = "show",
            description = "Show a profile's settings.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark profile show", "  tidemark profile show prod -o yaml"})
    static final class Show extends Subcommand {
        @Parameters(arity = "0..1", paramLabel = "PROFILE", description = "profile name; default: the one in effect")
        private @Nullable String name;

        @Override
        void run(ProfileOptions options, ProfileStore store) throws IOException {
            String selected = options.selected(store);
            if (name == null && selected.equals(Profile.NONE)) {
                throw new CommandFailure(ExitCode.FAILED, "no profile is in effect", "tidemark profile list");
            }
            Profile profile = store.require(Objects.requireNonNullElse(name, selected));
            JsonObject json = json(profile, selected);
            PropertyTable table = new PropertyTable(profile.name());
            json.asMap().forEach((key, value) -> table.with(key, value.getAsString()));
            output.output().facts(json, table);
        }
    }

    @Command(
            name = "delete",
            description = "Delete a profile from the user's file.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark profile delete dev", "  tidemark profile delete dev -o json"})
    static final class Delete extends Subcommand {
        @Parameters(paramLabel = "PROFILE", description = "profile name")
        private String name = "";

        @Override
        void run(ProfileOptions options, ProfileStore store) throws IOException {
            Path file = store.require(name).file();
            if (!file.equals(store.ownFile())) {
                throw new CommandFailure(ExitCode.FAILED, "profile " + name + " belongs to all users", "edit " + file);
            }
            store.edit(profiles -> profiles.remove(name));
            report(name, "deleted profile " + name);
            if (store.current().equals(name)) {
                store.use(Profile.NONE);
                output.output().note("there is no current profile now");
            }
        }
    }

    private static JsonObject json(Profile profile, String selected) {
        JsonObject json = new JsonObject();
        json.addProperty("name", profile.name());
        json.addProperty("current", profile.name().equals(selected));
        json.addProperty("file", profile.file().toString());
        profile.json().asMap().forEach(json::add);
        return json;
    }
}
