package io.tidemark.server.oauth;

import io.tidemark.client.tls.IssuerClient;
import io.tidemark.core.config.OAuthConfig;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Where the text of a key set comes from. */
@FunctionalInterface
interface KeySource {
    /** Waits for the network or the disk. The message of a failure is a clause for an operator. */
    String read() throws IOException;

    /** Throws if the file of authorities cannot be used. It contacts nobody. */
    static KeySource of(OAuthConfig.Keys config) throws IOException {
        if (config.url().getHost() == null) {
            Path file = Path.of(config.url());
            return () -> readFile(file);
        }
        IssuerClient issuer = new IssuerClient(config.caFile());
        return () -> {
            IssuerClient.Response response = issuer.send(HttpRequest.newBuilder(config.url())
                    .header("Accept", "application/jwk-set+json, application/json")
                    .build());
            if (response.status() != 200) {
                throw new IOException("the response has " + response);
            }
            return response.body();
        };
    }

    private static String readFile(Path file) throws IOException {
        try {
            return TextFile.read(file, IssuerClient.MAX_BYTES).text();
        } catch (NoSuchFileException e) {
            throw new IOException("there is no such file", e);
        }
    }
}
