package io.tidemark.cli.console.web;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What serves each path. Filled before the listener starts. A handler fails by throwing a {@code CommandFailure}. */
public final class Routes {
    private record Key(Request.Method method, String path) {}

    private final Map<Key, Function<Request, ? extends Reply>> handlers = new HashMap<>();

    public void get(String path, Function<Request, ? extends Reply> handler) {
        handlers.put(new Key(Request.Method.GET, path), handler);
    }

    /** A form that changes no cluster, such as one that stops a search. The browser then goes to the returned page. */
    public void post(String path, Function<Request, Link> handler) {
        handlers.put(new Key(Request.Method.POST, path), handler.andThen(Response::redirect));
    }

    /** Empty if nothing serves the request. */
    public Optional<Reply> serve(Request request) {
        return Optional.ofNullable(handlers.get(new Key(request.method(), request.path())))
                .map(handler -> handler.apply(request));
    }
}
