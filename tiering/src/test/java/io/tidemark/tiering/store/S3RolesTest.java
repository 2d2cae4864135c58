package io.tidemark.tiering.store;

import static io.tidemark.tiering.store.Calls.fails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.core.config.RemoteConfig;
import io.tidemark.core.config.internal.S3Options;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Temporary credentials. Properties outrank the environment, and point every address that the SDK knows at this test's own server. */
final class S3RolesTest {
    private static final String FAR_AHEAD = "2200-01-01T00:00:00Z";

    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();
    private final SystemProperties properties = new SystemProperties();
    private ScriptedServer server;
    private ScriptedServer issuer;
    private StoreThreads threads;

    @BeforeEach
    void start() throws IOException {
        assumeTrue(
                System.getenv().keySet().stream().noneMatch(name -> name.startsWith("AWS_CONTAINER_")),
                "skipped: this container has a role of its own");
        server = new ScriptedServer();
        issuer = new ScriptedServer();
        properties.set("aws.containerServiceEndpoint", issuer.endpoint());
        properties.set("aws.ec2MetadataServiceEndpoint", issuer.endpoint());
    }

    @AfterEach
    void stop() throws IOException {
        properties.close();
        if (threads != null) {
            threads.close();
            server.close();
            issuer.close();
        }
    }

    private ObjectStore open(Optional<Path> file, S3Options.Role role) throws IOException {
        S3Options options =
                new S3Options(role, Optional.empty(), S3Options.Encryption.NONE, Optional.empty(), Optional.empty());
        threads = S3Store.open(
                new RemoteConfig.S3("bucket", "", Optional.of(server.endpoint()), "us-east-1", true, file, options),
                new StoreThreads.Counts(1, 1, 1),
                new ManualScheduler(clock),
                clock);
        assertThat(issuer.requests).as("requests before the first call").isEmpty();
        return threads.bucket().manifests();
    }

    private void issueToContainer(String id, String expiration) {
        issuer.respond(200, """
                {"AccessKeyId":"%s","SecretAccessKey":"sesame-key","Token":"sesame-token","Expiration":"%s"}""".formatted(id, expiration));
    }

    private String requestOfADelete(ObjectStore store) {
        server.respond(204, "");
        store.delete("a").join();
        return server.requests.remove();
    }

    @Test
    void shouldUseTheRoleOfAnEcsTaskAndKeepItOutOfErrors() throws IOException {
        properties.set("aws.containerCredentialsPath", "/v2/credentials/task");
        ObjectStore store = open(Optional.empty(), new S3Options.ContainerRole());
        issueToContainer("TASK", FAR_AHEAD);

        assertThat(requestOfADelete(store)).contains("Credential=TASK/", "sesame-token");
        server.refuse(400, "InvalidToken", "sesame-token");
        assertThat(fails(Kind.DENIED, store.delete("a"))).doesNotContain("sesame");

        assertThat(issuer.requests).singleElement().asString().startsWith("GET /v2/credentials/task ");
    }

    @Test
    void shouldAskForTheRoleOfAPodWithItsCurrentToken() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "first");
        properties.set("aws.containerCredentialsFullUri", issuer.endpoint() + "/v1/credentials");
        properties.set("aws.containerAuthorizationTokenFile", token);
        ObjectStore store = open(Optional.empty(), new S3Options.ContainerRole());
        issuer.respond(400, "{\"message\":\"sesame\"}");
        assertThat(fails(Kind.DENIED, store.delete("a")))
                .isEqualTo("the container's role gives no credentials: status 400");
        assertThat(issuer.requests.remove()).contains("Authorization: first");

        Files.writeString(token, "second");
        clock.advance(RenewedKeys.PAUSE_AFTER_FAILURE);
        issueToContainer("POD", FAR_AHEAD);

        assertThat(requestOfADelete(store)).contains("Credential=POD/");
        assertThat(issuer.requests.remove()).startsWith("GET /v1/credentials ").contains("Authorization: second");
    }

    @Test
    void shouldSayWhyExpiredCredentialsAreNotRenewedAndTakeNewOnesSoonAfter() throws IOException {
        properties.set("aws.containerCredentialsPath", "/task");
        ObjectStore store = open(Optional.empty(), new S3Options.ContainerRole());
        issueToContainer(
                "OLD", Instant.ofEpochMilli(clock.wallMs()).plusSeconds(600).toString());
        assertThat(requestOfADelete(store)).contains("Credential=OLD/");

        clock.advance(Duration.ofSeconds(600));
        issuer.respond(200, "{\"SecretAccessKey\":sesame");
        assertThat(fails(Kind.DENIED, store.delete("a")))
                .startsWith("the container's role gives no credentials")
                .doesNotContain("sesame");

        clock.advance(RenewedKeys.PAUSE_AFTER_FAILURE);
        issueToContainer("NEW", FAR_AHEAD);
        assertThat(requestOfADelete(store)).contains("Credential=NEW/");
    }

    @Test
    void shouldUseAndRenewTheRoleOfAnInstance() throws IOException {
        ObjectStore store = open(Optional.empty(), S3Options.DEFAULTS.role());
        for (String id : new String[] {"FIRST", "SECOND"}) {
            issuer.respond(200, "session");
            issuer.respond(200, "broker-role");
            issueToContainer(id, FAR_AHEAD);

            assertThat(requestOfADelete(store)).contains("Credential=" + id + "/", "sesame-token");
            assertThat(issuer.requests).last().asString().contains("/security-credentials/broker-role ");
            clock.advance(Duration.ofHours(12));
        }
    }

    @Test
    void shouldNameALineBreakInThePodsTokenWithoutTheToken() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "sesame\n");
        properties.set("aws.containerCredentialsFullUri", issuer.endpoint() + "/v1/credentials");
        properties.set("aws.containerAuthorizationTokenFile", token);
        ObjectStore store = open(Optional.empty(), new S3Options.ContainerRole());

        assertThat(fails(Kind.DENIED, store.delete("a"))).contains("line break").doesNotContain("sesame");
    }

    @Test
    void shouldNotQuoteAResponseThatIsNoCredentials() throws IOException {
        properties.set("aws.containerCredentialsPath", "/task");
        ObjectStore store = open(Optional.empty(), new S3Options.ContainerRole());
        issuer.respond(200, "{\"SecretAccessKey\":sesame");

        assertThat(fails(Kind.DENIED, store.delete("a"))).doesNotContain("sesame");
    }

    @Test
    void shouldAskNobodyElseOutsideAContainer() throws IOException {
        ObjectStore store = open(Optional.empty(), new S3Options.ContainerRole());

        assertThat(fails(Kind.DENIED, store.delete("a"))).contains("AWS_CONTAINER_CREDENTIALS_FULL_URI");

        assertThat(issuer.requests).isEmpty();
        assertThat(server.requests).isEmpty();
    }

    @Test
    void shouldAskForNoRoleIfThereIsAFileEvenWhenTheStoreRefusesItsKeys() throws IOException {
        properties.set("aws.containerCredentialsPath", "/task");
        Path keys = Files.writeString(directory.resolve("keys"), "aws_access_key_id=OWN\naws_secret_access_key=key");
        ObjectStore store = open(Optional.of(keys), S3Options.DEFAULTS.role());
        server.refuse(403, "InvalidAccessKeyId", "");
        fails(Kind.DENIED, store.delete("a"));

        assertThat(requestOfADelete(store)).contains("Credential=OWN/");
        assertThat(issuer.requests).isEmpty();
    }
}
