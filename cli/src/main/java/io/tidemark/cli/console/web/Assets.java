package io.tidemark.cli.console.web;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The style sheets, scripts and pictures, all from the class path. */
public final class Assets {
    static final String OWN = "/io/tidemark/cli/console/";
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    private Assets() {}

    public static void addTo(Routes routes) {
        add(
                routes,
                "console.css",
                "text/css",
                UPLOT + "uPlot.min.css",
                OWN + "assets/layout.css",
                OWN + "assets/parts.css",
                OWN + "assets/cluster.css",
                OWN + "assets/topics.css",
                OWN + "assets/records.css",
                OWN + "assets/groups.css",
                OWN + "assets/moves.css",
                OWN + "assets/autopilot.css",
                OWN + "assets/narrow.css");
        add(
                routes,
                "console.js",
                "text/javascript",
                UPLOT + "uPlot.iife.min.js",
                OWN + "assets/fit.js",
                OWN + "assets/charts.js",
                OWN + "assets/refresh.js");
        add(routes, "icon.svg", "image/svg+xml", OWN + "assets/icon.svg");
    }

    private static void add(Routes routes, String path, String type, String... resources) {
        String joined = Arrays.stream(resources).map(Assets::read).collect(Collectors.joining("\n"));
        Response response = Response.of(HttpURLConnection.HTTP_OK, type, joined);
        routes.get(path, request -> response);
    }

    static String read(String resource) {
        try (InputStream in = Assets.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException("the class path lacks " + resource);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
