package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.client.tls.IssuerClient;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads schemas through Confluent's REST API. An {@link IOException} is a failure that may pass; a {@link SchemaException} means that the
 * registry has no usable schema. No message quotes the body of an error, in which a proxy may repeat the credentials. Thread-safe.
 */
final class RegistryClient {
    static final String LATEST = "latest";

    /** A schema comes as a JSON string, in which escapes and UTF-8 take more bytes than it has characters. */
    static final int MAX_RESPONSE_BYTES = 3 * Limits.MAX_SCHEMA_BYTES;

    private static final Duration REFERENCES_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern CONTEXT = Pattern.compile(":\\.[^:]{0,255}:");

    private final URI base;
    private final IssuerClient http;
    private final @Nullable RegistryCredentials credentials;
    private final Clock clock;

    /**
     * @param origin for people, such as {@code subject orders-value version 2, schema 7}
     * @param hasRules whether writers must apply rules, such as the encryption of fields
     */
    record Registered(int id, String origin, SchemaSource source, boolean hasRules) {}

    RegistryClient(URI base, IssuerClient http, @Nullable RegistryCredentials credentials, Clock clock) {
        this.base = base;
        this.http = http;
        this.credentials = credentials;
        this.clock = clock;
    }

    Registered byId(SchemaId id) throws IOException, SchemaException {
        String path = id.guid() == null ? "/schemas/ids/" + id.number() : "/schemas/guids/" + id.guid();
        return registered(id.number(), id.toString(), get(path, "such schema"));
    }

    /** @param version a number, or {@link #LATEST} */
    Registered bySubject(String subject, String version) throws IOException, SchemaException {
        JsonObject response = get(path(subject, version), describe(subject, version));
        int id = integer(response, "id");
        String found = describe(subject, Integer.toString(integer(response, "version")));
        return registered(id, found + ", " + SchemaId.of(id), response);
    }

    private Registered registered(int id, String origin, JsonObject response) throws IOException, SchemaException {
        String type = response.get("schemaType") instanceof JsonPrimitive named ? named.getAsString() : "AVRO";
        SchemaKind kind = Stream.of(SchemaKind.values())
                .filter(each -> each.name().equals(type))
                .findFirst()
                .orElseThrow(() -> new SchemaException("the schema's type is not supported: " + type));
        SchemaText root = new SchemaText("schema", text(response, "schema"));
        References references = new References(root);
        resolve(referencesOf(response), references, new HashSet<>(), clock.monotonicNs());
        boolean hasRules = response.get("ruleSet") instanceof JsonObject rules
                && Stream.of("domainRules", "encodingRules")
                        .anyMatch(name -> rules.get(name) instanceof JsonArray list && !list.isEmpty());
        return new Registered(id, origin, new SchemaSource(kind, root, references.inOrder()), hasRules);
    }

    private record Reference(String name, String subject, String version) {}

    private record Referred(SchemaText text, List<Reference> references) {}

    /** @param open the references that lead to these */
    private void resolve(List<Reference> direct, References all, Set<Reference> open, long startNs)
            throws IOException, SchemaException {
        for (Reference reference : direct) {
            all.count(reference.name().length() + reference.subject().length());
        }
        for (Reference reference : direct) {
            if (!open.add(reference)) {
                throw new SchemaException(describe(reference.subject(), reference.version()) + " refers to itself");
            } else if (clock.monotonicNs() - startNs > REFERENCES_TIMEOUT.toNanos()) {
                throw failure("the references took more than " + REFERENCES_TIMEOUT.toSeconds() + " s");
            }
            if (all.isNew(reference.name())) {
                Referred referred = fetch(reference);
                all.count(referred.text().text().length());
                resolve(referred.references(), all, open, startNs);
                all.add(referred.text());
            }
            open.remove(reference);
        }
    }

    /** Records outlive the soft deletion of their schemas. */
    private Referred fetch(Reference reference) throws IOException, SchemaException {
        JsonObject response = get(
                path(reference.subject(), reference.version()) + "?deleted=true",
                describe(reference.subject(), reference.version()) + ", to which the schema refers");
        return new Referred(new SchemaText(reference.name(), text(response, "schema")), referencesOf(response));
    }

    private List<Reference> referencesOf(JsonObject response) throws IOException, SchemaException {
        List<Reference> references = new ArrayList<>();
        if (response.get("references") instanceof JsonArray listed) {
            SchemaSize.check(0, listed.size());
            for (JsonElement each : listed) {
                references.add(new Reference(
                        text(each, "name"),
                        inContextOf(response, text(each, "subject")),
                        Integer.toString(integer(each, "version"))));
            }
        }
        return references;
    }

    /** A reference without a context means that of its schema. The default context may have another schema of that name. */
    private static String inContextOf(JsonObject response, String subject) {
        String parent = response.get("subject") instanceof JsonPrimitive named ? named.getAsString() : "";
        Matcher context = CONTEXT.matcher(parent);
        return context.lookingAt() && !CONTEXT.matcher(subject).lookingAt() ? context.group() + subject : subject;
    }

    private static String describe(String subject, String version) {
        return "subject " + subject + (version.equals(LATEST) ? "" : " version " + version);
    }

    /** A server would resolve a segment of dots, even an escaped one. */
    private static String path(String subject, String version) throws SchemaException {
        if (subject.matches("\\.{0,2}")) {
            throw new SchemaException("\"" + subject + "\" is not a valid subject");
        }
        return "/subjects/" + URLEncoder.encode(subject, UTF_8).replace("+", "%20") + "/versions/" + version;
    }

    private JsonObject get(String path, String what) throws IOException, SchemaException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path))
                .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        IssuerClient.Response response;
        try {
            if (credentials != null) {
                request.header("Authorization", credentials.header());
            }
            response = http.send(request.build(), MAX_RESPONSE_BYTES);
        } catch (IOException e) {
            throw failure(describe(e));
        }
        JsonObject body = object(response);
        if (response.status() == HttpURLConnection.HTTP_OK) {
            return body;
        } else if (String.valueOf(body.get("error_code")).matches("404\\d\\d")) {
            throw new SchemaException("the registry has no " + what);
        }
        throw failure("HTTP status " + response.status() + advice(response.status()));
    }

    private static String describe(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException) {
                return "its certificate is not trusted; check --registry-ca";
            }
        }
        return String.valueOf(failure.getMessage());
    }

    private String advice(int status) {
        return switch (status) {
            case 301, 302, 303, 307, 308 -> "; redirects are not followed, so give the final URL";
            case 401, 403 ->
                credentials == null
                        ? "; give --registry-basic-file or --registry-token-file"
                        : "; check the credentials and their permissions";
            case 404 -> "; check the URL's path, which for Apicurio is /apis/ccompat/v7, or v6 in older versions";
            default -> "";
        };
    }

    /** Empty for other JSON, and for an error's page, whose status says more. */
    private JsonObject object(IssuerClient.Response response) throws IOException {
        try {
            return StrictJson.parse(response.body()) instanceof JsonObject object ? object : new JsonObject();
        } catch (SchemaException e) {
            if (response.status() != HttpURLConnection.HTTP_OK) {
                return new JsonObject();
            }
            // Without the text that the parser quotes.
            String problem = String.valueOf(e.getMessage()).split(" ?[(']", 2)[0];
            throw failure("in the response, " + problem + "; check that this is a schema registry");
        }
    }

    private String text(JsonElement json, String name) throws IOException {
        if (json instanceof JsonObject object && object.get(name) instanceof JsonPrimitive member) {
            return member.getAsString();
        }
        throw failure("the response has no \"" + name + "\"; check that this is a schema registry");
    }

    private int integer(JsonElement json, String name) throws IOException {
        try {
            return Integer.parseInt(text(json, name));
        } catch (NumberFormatException e) {
            throw failure("the response's \"" + name + "\" is not an integer");
        }
    }

    private IOException failure(String problem) {
        return new IOException("cannot read the registry " + base + ": " + problem);
    }
}
