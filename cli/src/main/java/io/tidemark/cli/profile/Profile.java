package io.tidemark.cli.profile;

import com.google.gson.JsonObject;
import io.tidemark.cli.serde.RegistryAddress;
import io.tidemark.cli.support.Document;
import io.tidemark.model.Endpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How to reach one cluster, and what to guard against. It holds the paths of secrets, never a secret.
 *
 * @param file where it is stored
 * @param settings as they were written
 */
record Profile(String name, Path file, Map<Setting, String> settings, Optional<String> clusterId, boolean readOnly) {
    /** Selects no profile, so no profile may have this name. */
    static final String NONE = "none";

    static final String NAME = "(?!" + NONE + "$)[A-Za-z0-9][\\w.-]{0,63}";
    static final String NAME_RULE = "up to 64 letters, digits and ._-, and not " + NONE;
    private static final String CLUSTER_ID = "clusterId";
    private static final String READ_ONLY = "readOnly";

    /** A key of the file, with the option that it fills and that option's environment variable, if any. */
    enum Setting {
        bootstrap("--bootstrap", "TIDEMARK_BOOTSTRAP"),
        tlsCa("--tls-ca", "TIDEMARK_TLS_CA"),
        tlsCert("--tls-cert", "TIDEMARK_TLS_CERT"),
        tlsKey("--tls-key", "TIDEMARK_TLS_KEY"),
        tokenFile("--token-file", "TIDEMARK_TOKEN_FILE"),
        oauthConfig("--oauth-config", "TIDEMARK_OAUTH_CONFIG"),
        digestFile("--digest-file", ""),
        registry("--registry", ""),
        registryCa("--registry-ca", ""),
        registryBasicFile("--registry-basic-file", ""),
        registryTokenFile("--registry-token-file", "");

        final String option;
        final String variable;

        Setting(String option, String variable) {
            this.option = option;
            this.variable = variable;
        }

        boolean isForRegistry() {
            return option.startsWith(registry.option);
        }
    }

    /** An unknown key, or a key without a value, is an error: a typing mistake must not switch off a guard. */
    static Profile parse(String name, Path file, Document.Node node) {
        node.require(name.matches(NAME), ": a profile's name has " + NAME_RULE);
        List<String> known = Stream.concat(
                        Stream.of(Setting.values()).map(Setting::name), Stream.of(CLUSTER_ID, READ_ONLY))
                .toList();
        for (String key : node.keys()) {
            node.field(key)
                    .require(known.contains(key), " is not a key of a profile; known: " + String.join(", ", known));
        }
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            if (setting == Setting.bootstrap) {
                settings.put(setting, addresses(node.field(setting.name())));
            } else if (setting == Setting.registry && node.has(setting.name())) {
                settings.put(setting, url(node.field(setting.name())));
            } else if (node.has(setting.name())) {
                // A pasted key or token would appear in profile show and in error messages.
                settings.put(
                        setting,
                        node.field(setting.name())
                                .matching("(?!.*(-----BEGIN|eyJ[\\w-]{10,}+\\.eyJ))\\P{Cc}+", "the path of a file"));
            }
        }
        node.require(
                node.has(Setting.tlsCa.name())
                        || !(node.has(Setting.tlsCert.name()) || node.has(Setting.tlsKey.name())),
                " needs tlsCa for tlsCert and tlsKey");
        checkRegistry(node, settings);
        return new Profile(
                name,
                file,
                settings,
                node.has(CLUSTER_ID)
                        ? Optional.of(node.field(CLUSTER_ID).matching("[!-~]{1,200}", "a cluster id"))
                        : Optional.empty(),
                node.has(READ_ONLY) && node.field(READ_ONLY).bool());
    }

    private static String url(Document.Node node) {
        String url = node.text();
        try {
            RegistryAddress.parse(url);
        } catch (IllegalArgumentException e) {
            node.require(false, " " + e.getMessage());
        }
        return url;
    }

    private static void checkRegistry(Document.Node node, Map<Setting, String> settings) {
        node.require(
                settings.containsKey(Setting.registry)
                        || settings.keySet().stream().noneMatch(Setting::isForRegistry),
                " needs registry for the registry's files");
        String basic = settings.get(Setting.registryBasicFile);
        if (basic != null) {
            node.require(
                    !settings.containsKey(Setting.registryTokenFile),
                    " has both registryBasicFile and registryTokenFile");
            // A pasted user:password would appear in profile show.
            node.field(Setting.registryBasicFile.name())
                    .require(!basic.contains(":"), " must be the path of a file, without a colon");
        }
    }

    private static String addresses(Document.Node node) {
        List<String> addresses = new ArrayList<>();
        for (String each :
                (node.isList() ? String.join(",", node.list(Document.Node::text)) : node.text()).split(",", -1)) {
            try {
                addresses.add(Endpoint.parse(each.strip()).toString());
            } catch (IllegalArgumentException e) {
                node.require(false, ": " + e.getMessage());
            }
        }
        return String.join(",", addresses);
    }

    /** As in the file. */
    JsonObject json() {
        JsonObject json = new JsonObject();
        settings.forEach((setting, value) -> json.addProperty(setting.name(), value));
        clusterId.ifPresent(id -> json.addProperty(CLUSTER_ID, id));
        json.addProperty(READ_ONLY, readOnly);
        return json;
    }
}
