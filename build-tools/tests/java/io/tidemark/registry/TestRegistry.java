package io.tidemark.registry;

import static io.tidemark.registry.JsonText.quoted;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A schema registry on loopback with the calls of Confluent's REST API that serializers use. Unlike a real one it parses no schema: it
 * checks no compatibility, and returns each schema as it was registered.
 */
public final class TestRegistry implements AutoCloseable {
    private final HttpServer server;
    private final String basePath;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    /** The JSON members of each schema; its id is its index plus one. */
    private final List<String> schemas = new ArrayList<>();

    private final Map<String, List<Integer>> subjects = new TreeMap<>();
    private volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);
    private volatile String authorization = "";
    private volatile int failure;

    public record Reference(String name, String subject, int version) {}

    private record Response(int status, String body) {}

    public TestRegistry() throws IOException {
        this(HttpServer.create(), "");
    }

    /** @param server not bound yet; an {@link HttpsServer} for TLS */
    public TestRegistry(HttpServer server, String basePath) throws IOException {
        this.server = server;
        this.basePath = basePath;
        server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(basePath + "/", this::serve);
        server.setExecutor(threads);
        server.start();
    }

    public String url() {
        String scheme = server instanceof HttpsServer ? "https" : "http";
        return scheme + "://127.0.0.1:" + server.getAddress().getPort() + basePath;
    }

    /** Returns the schema's id. The type is AVRO, PROTOBUF or JSON. */
    public int register(String subject, String type, String text, Reference... references) {
        List<String> listed = Stream.of(references)
                .map(each -> "{\"name\":" + quoted(each.name()) + ",\"subject\":" + quoted(each.subject())
                        + ",\"version\":" + each.version() + "}")
                .toList();
        String array = "[" + String.join(",", listed) + "]";
        return add(subject, schema(Map.of("schemaType", quoted(type), "schema", quoted(text), "references", array)));
    }

    /** For responses that {@link #register} cannot give. The text stands unchecked among the members of the response's object. */
    public int registerVerbatim(String subject, String members) {
        return add(subject, members);
    }

    public UUID guid(int id) {
        return UUID.nameUUIDFromBytes(prefixed(id));
    }

    /** A Protobuf payload must begin with its message indexes. */
    public static byte[] prefixed(int id, byte... payload) {
        return ByteBuffer.allocate(5 + payload.length)
                .put((byte) 0)
                .putInt(id)
                .put(payload)
                .array();
    }

    /** Such as {@code GET /schemas/ids/1}, in the order of arrival. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    public void requireAuthorization(String header) {
        authorization = header;
    }

    /** Until {@link #recover}. A redirect leads to {@code /moved} on this server. */
    public void failWith(int status) {
        failure = status;
    }

    /** Holds every response until {@link #recover}. */
    public void stall() {
        resumed = new CompletableFuture<>();
    }

    public void recover() {
        failure = 0;
        resumed.complete(true);
    }

    @Override
    public void close() {
        recover();
        server.stop(0);
        threads.shutdown();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            resumed.join();
            Response response =
                    respond(exchange, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            byte[] body = response.body().getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/vnd.schemaregistry.v1+json");
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private synchronized Response respond(HttpExchange exchange, String body) {
        int status = failure;
        if (status != 0) {
            exchange.getResponseHeaders().set("Location", url() + "/moved");
            return error(status, status, "Failure");
        } else if (!authorization.isEmpty()
                && !authorization.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            return error(401, 401, "Unauthorized");
        }
        String path = exchange.getRequestURI().getRawPath().substring(basePath.length());
        List<String> words = Stream.of(path.split("/", -1))
                .map(word -> URLDecoder.decode(word.replace("+", "%2B"), UTF_8))
                .toList();
        String route = path.replaceAll("/(ids|guids|subjects|versions)/[^/]+", "/$1/*");
        return switch (exchange.getRequestMethod() + " " + route) {
            case "GET /schemas/ids/*" -> find(id -> words.get(3).equals(Integer.toString(id)));
            case "GET /schemas/guids/*" -> find(id -> words.get(3).equals(guid(id).toString()));
            case "GET /subjects" ->
                new Response(
                        200,
                        subjects.keySet().stream()
                                .map(JsonText::quoted)
                                .toList()
                                .toString());
            case "GET /subjects/*/versions/*" -> version(words.get(2), words.get(4));
            case "POST /subjects/*" -> lookUp(words.get(2), schemas.indexOf(schema(JsonText.members(body))) + 1);
            case "POST /subjects/*/versions" -> lookUp(words.get(2), add(words.get(2), schema(JsonText.members(body))));
            default -> error(404, 404, "HTTP 404 Not Found");
        };
    }

    /** The API leaves out the type AVRO, and an empty list of references. */
    private static String schema(Map<String, String> members) {
        String type = members.getOrDefault("schemaType", quoted("AVRO"));
        String references = members.getOrDefault("references", "[]");
        return (type.equals(quoted("AVRO")) ? "" : "\"schemaType\":" + type + ",")
                + (references.equals("[]") ? "" : "\"references\":" + references + ",")
                + "\"schema\":" + members.get("schema");
    }

    private synchronized int add(String subject, String schema) {
        if (!schemas.contains(schema)) {
            schemas.add(schema);
        }
        int id = schemas.indexOf(schema) + 1;
        List<Integer> versions = subjects.computeIfAbsent(subject, name -> new ArrayList<>());
        if (!versions.contains(id)) {
            versions.add(id);
        }
        return id;
    }

    private Response find(IntPredicate isWanted) {
        return IntStream.rangeClosed(1, schemas.size())
                .filter(isWanted)
                .mapToObj(id -> new Response(200, "{" + schemas.get(id - 1) + "}"))
                .findFirst()
                .orElseGet(() -> error(404, 40403, "Schema not found"));
    }

    private Response lookUp(String subject, int id) {
        int version = subjects.getOrDefault(subject, List.of()).indexOf(id) + 1;
        return version == 0 && subjects.containsKey(subject)
                ? error(404, 40403, "Schema not found")
                : version(subject, Integer.toString(version));
    }

    private Response version(String subject, String wanted) {
        List<Integer> versions = subjects.get(subject);
        if (versions == null) {
            return error(404, 40401, "Subject not found");
        } else if (!wanted.matches("latest|-1|[1-9]\\d{0,8}")) {
            return error(422, 42202, "Invalid version");
        }
        int version = wanted.matches("latest|-1") ? versions.size() : Integer.parseInt(wanted);
        if (version > versions.size()) {
            return error(404, 40402, "Version not found");
        }
        int id = versions.get(version - 1);
        return new Response(
                200,
                "{\"subject\":" + quoted(subject) + ",\"version\":" + version + ",\"id\":" + id + ",\"guid\":\""
                        + guid(id) + "\"," + schemas.get(id - 1) + "}");
    }

    private static Response error(int status, int code, String message) {
        return new Response(status, "{\"error_code\":" + code + ",\"message\":" + quoted(message) + "}");
    }
}
