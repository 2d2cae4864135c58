package io.tidemark.tiering.store;

import io.tidemark.core.config.RemoteConfig;
import io.tidemark.core.config.internal.S3Options;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.http.SdkHttpClient;

/** The credentials of a store's requests, from the one source that is configured. None is asked before a request. Thread-safe. */
final class S3Keys implements AwsCredentialsProvider {
    private final KeySupply source;
    private volatile @Nullable S3Credentials last;

    private S3Keys(KeySupply source) {
        this.source = source;
    }

    /** @throws IOException if the file of the credentials is unusable */
    static S3Keys of(RemoteConfig.S3 config, SdkHttpClient http, Scheduler deadlines, Clock clock) throws IOException {
        if (config.credentialsFile().isPresent()) {
            return new S3Keys(new CredentialsFile(config.credentialsFile().get(), clock)::current);
        }
        RenewedKeys.Issuer issuer = switch (config.options().role()) {
            case S3Options.WebIdentity identity -> new StsIssuer(identity, config.region(), http, deadlines, clock);
            case S3Options.ContainerRole _ -> RoleIssuer.ofContainer(clock);
            default -> RoleIssuer.ofInstance(clock);
        };
        return new S3Keys(new RenewedKeys(issuer, clock));
    }

    @Override
    public AwsCredentials resolveCredentials() {
        S3Credentials keys = source.current();
        last = keys;
        return keys.sessionToken().isEmpty()
                ? AwsBasicCredentials.create(keys.keyId(), keys.secret())
                : AwsSessionCredentials.create(keys.keyId(), keys.secret(), keys.sessionToken());
    }

    void onDenied() {
        source.onDenied();
    }

    void close() {
        source.close();
    }

    /** The text without the credentials of the last request. */
    String redact(String text) {
        S3Credentials keys = last;
        return keys == null ? text : keys.redact(text);
    }
}
