package io.tidemark.client.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonPrimitive;
import io.tidemark.client.tls.IssuerClient;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.util.Base64;
import java.util.Optional;

/** Asks an issuer for a token, with the client's id and secret. */
final class TokenEndpoint {
    /** Those of RFC 6749. Any other text of a response may repeat the secret. */
    private static final String ERRORS =
            "invalid_(request|client|grant|scope)|unauthorized_client|unsupported_grant_type|access_denied";

    private final ClientCredentials credentials;
    private final IssuerClient issuer;

    TokenEndpoint(ClientCredentials credentials) throws IOException {
        this.credentials = credentials;
        this.issuer = new IssuerClient(credentials.caFile());
    }

    String request() throws TokenException {
        IssuerClient.Response response;
        try {
            response = issuer.send(httpRequest());
        } catch (IOException e) {
            throw failure(String.valueOf(e.getMessage()), true);
        }
        int status = response.status();
        if (status != 200) {
            String error = field(response, "error")
                    .filter(code -> code.matches(ERRORS))
                    .map(code -> " and the error " + code)
                    .orElse("");
            throw failure("the response has " + response + error, status >= 500 || status == 408 || status == 429);
        }
        return field(response, "access_token").orElseThrow(() -> failure("the response has no access_token", false));
    }

    private HttpRequest httpRequest() {
        String login = credentials.urlEncoded()
                ? encode(credentials.clientId()) + ":" + encode(credentials.secret())
                : credentials.clientId() + ":" + credentials.secret();
        String scope = credentials.scope().isEmpty() ? "" : "&scope=" + encode(credentials.scope());
        return HttpRequest.newBuilder(credentials.endpoint())
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .header("Accept", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("grant_type=client_credentials" + scope))
                .build();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private static Optional<String> field(IssuerClient.Response response, String name) {
        return Token.object(response.body())
                .map(body -> body.get(name) instanceof JsonPrimitive value ? value.getAsString() : null);
    }

    private TokenException failure(String why, boolean retriable) {
        return new TokenException("cannot get a token for " + credentials + ": " + why, retriable);
    }
}
