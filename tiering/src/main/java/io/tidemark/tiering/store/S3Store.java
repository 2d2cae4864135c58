package io.tidemark.tiering.store;

import io.tidemark.core.config.RemoteConfig;
import io.tidemark.core.config.internal.S3Options;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A bucket of Amazon S3 or a compatible store. A call that is ended loses its connection; its thread is never interrupted. */
public final class S3Store implements BlockingStore {
    private static final int MAX_KEYS_OF_A_PAGE = 1_000;
    private static final int STEP_BYTES = 64 << 10;
    private static final Pattern RANGE = Pattern.compile("bytes[ =](\\d{1,18})-(\\d{1,18})/(\\d{1,18}|\\*)");

    private final RemoteConfig.S3 config;
    private final SdkHttpClient http;
    private final S3Keys credentials;
    private final S3Client client;

    private S3Store(RemoteConfig.S3 config, int connections, Scheduler deadlines, Clock clock) throws IOException {
        this.config = config;
        Optional<Path> caFile = config.options().caFile();
        http = new S3Http(
                connections, caFile.isEmpty() ? Optional.empty() : Optional.of(S3Authorities.read(caFile.get())));
        credentials = S3Keys.of(config, http, deadlines, clock);
        client = S3Clients.s3(config, http, credentials);
    }

    /**
     * Sends no request yet.
     *
     * @throws IOException if the file of the credentials or of the authorities is unusable
     */
    public static StoreThreads open(
            RemoteConfig.S3 config, StoreThreads.Counts threads, Scheduler deadlines, Clock clock) throws IOException {
        // One more connection is for the renewal of credentials.
        return new StoreThreads(new S3Store(config, threads.total() + 1, deadlines, clock), threads, deadlines, clock);
    }

    private <T> T send(Call call, String operation, String key, Supplier<T> request) {
        try {
            return S3Http.within(call, request);
        } catch (RuntimeException e) {
            if (operation.equals("get") && S3Failures.mayHideAMissingKey(e) && isNotListed(call, key)) {
                throw new StoreException(Kind.NOT_FOUND, "there is no object " + url(key));
            }
            String at = config.endpoint().map(endpoint -> " at " + endpoint).orElse("");
            StoreException failure =
                    S3Failures.of("the " + operation + " of " + url(key) + at + " failed", e, credentials::redact);
            if (failure.kind() == Kind.DENIED) {
                credentials.onDenied();
            }
            throw failure;
        }
    }

    /** False also if the listing fails. */
    private boolean isNotListed(Call call, String key) {
        try {
            return !list(call, key, "", 1).contains(key);
        } catch (StoreException e) {
            return false;
        }
    }

    private String url(String key) {
        return "s3://" + config.bucket() + "/" + config.prefix() + key;
    }

    @Override
    public void put(Call call, String key, Content content) {
        try (S3Body body = new S3Body(call, content)) {
            String md5 = body.md5();
            try {
                send(
                        call,
                        "put",
                        key,
                        () -> client.putObject(
                                putRequest(key, md5),
                                RequestBody.fromContentProvider(
                                        body::newStream, content.sizeBytes(), "application/octet-stream")));
            } catch (StoreException e) {
                body.rethrowFailure();
                throw e;
            }
        }
    }

    /** Other objects than parts and pages are small and short-lived, which the cheaper classes charge extra for. */
    private PutObjectRequest putRequest(String key, String md5) {
        S3Options options = config.options();
        String encryption = switch (options.encryption()) {
            case NONE -> null;
            case AES256 -> "AES256";
            case KMS -> "aws:kms";
        };
        return PutObjectRequest.builder()
                .bucket(config.bucket())
                .key(config.prefix() + key)
                .contentMD5(md5)
                .serverSideEncryption(encryption)
                .ssekmsKeyId(options.kmsKeyId().orElse(null))
                .storageClass(key.contains("/data/") ? options.storageClass().orElse(null) : null)
                .build();
    }

    @Override
    public ByteBuffer get(Call call, String key, int maxBytes) {
        return read(call, key, null, (response, body) -> {
            if (response.contentRange() != null && response.sdkHttpResponse().statusCode() != 200) {
                throw misbehaves(key, "sent a range instead of the whole object");
            }
            Long announced = response.contentLength();
            boolean isTooLarge = announced != null && announced > maxBytes;
            byte[] bytes = isTooLarge ? new byte[0] : body.readNBytes(maxBytes);
            if (isTooLarge || body.read() >= 0) {
                throw new StoreException(Kind.DAMAGED, key + " has more than " + maxBytes + " bytes");
            }
            return ByteBuffer.wrap(bytes);
        });
    }

    @Override
    public void get(Call call, String key, long position, List<ByteBuffer> into) {
        long sizeBytes = into.stream().mapToLong(ByteBuffer::remaining).sum();
        if (sizeBytes == 0) {
            return;
        }
        long end = position + sizeBytes;
        read(call, key, "bytes=" + position + "-" + (end - 1), (response, body) -> {
            checkRange(key, position, end, response);
            byte[] step = new byte[(int) Math.min(STEP_BYTES, sizeBytes)];
            for (ByteBuffer target : into) {
                copy(call, body, step, target);
            }
            if (body.read() >= 0) {
                throw misbehaves(key, "sent more than the range that was asked for");
            }
            return into;
        });
    }

    private void checkRange(String key, long position, long end, GetObjectResponse response) {
        Matcher range = RANGE.matcher(Objects.requireNonNullElse(response.contentRange(), ""));
        Long size;
        boolean isAsked;
        if (range.matches()) {
            size = range.group(3).equals("*") ? null : Long.valueOf(range.group(3));
            isAsked = Long.parseLong(range.group(1)) == position && Long.parseLong(range.group(2)) == end - 1;
        } else {
            // A server may answer with the whole object, which is right if that is the range.
            size = response.sdkHttpResponse().statusCode() == 200 ? response.contentLength() : null;
            isAsked = position == 0 && size != null && size == end;
        }
        if (size != null && size < end) {
            throw new StoreException(Kind.DAMAGED, key + " has only " + size + " bytes");
        }
        if (!isAsked) {
            throw misbehaves(key, "did not send the range that was asked for");
        }
    }

    private static void copy(Call call, InputStream body, byte[] step, ByteBuffer into) throws IOException {
        while (into.hasRemaining()) {
            int count = body.read(step, 0, Math.min(step.length, into.remaining()));
            if (count < 0) {
                throw new EOFException("the response ends at least " + into.remaining() + " bytes early");
            }
            call.fill(() -> into.put(step, 0, count));
        }
    }

    private <T> T read(
            Call call, String key, @Nullable String range, ResponseTransformer<GetObjectResponse, T> reader) {
        GetObjectRequest request = GetObjectRequest.builder()
                .bucket(config.bucket())
                .key(config.prefix() + key)
                .range(range)
                .build();
        return send(
                call,
                "get",
                key,
                () -> client.getObject(request, (response, body) -> {
                    try {
                        return reader.transform(response, body);
                    } catch (IOException | RuntimeException e) {
                        // Closing would read the rest.
                        body.abort();
                        throw e;
                    }
                }));
    }

    @Override
    public List<String> list(Call call, String prefix, String after, int limit) {
        List<String> keys = new ArrayList<>();
        String start = config.prefix() + after;
        String last = "";
        String token = null;
        while (keys.size() < limit) {
            String from = last.compareTo(start) > 0 ? last : start;
            ListObjectsV2Response page = page(call, prefix, from, token, limit - keys.size());
            for (S3Object object : page.contents()) {
                String key = object.key();
                if (key == null || key.compareTo(last) <= 0 || !key.startsWith(config.prefix() + prefix)) {
                    throw misbehaves(prefix, "does not list the keys of a prefix in ascending order");
                }
                last = key;
                // Consoles and stores on file systems show directories as objects.
                if (key.compareTo(start) > 0 && !key.endsWith("/") && keys.size() < limit) {
                    keys.add(key.substring(config.prefix().length()));
                }
            }
            if (!page.isTruncated()) {
                break;
            }
            String next = page.nextContinuationToken();
            boolean hasToken = next != null && !next.isEmpty() && !next.equals(token);
            if (!hasToken && last.compareTo(from) <= 0) {
                throw misbehaves(prefix, "truncated a listing, and gave no way to continue it");
            }
            token = hasToken ? next : null;
        }
        return keys;
    }

    private ListObjectsV2Response page(Call call, String prefix, String from, @Nullable String token, int limit) {
        String whole = config.prefix() + prefix;
        ListObjectsV2Request request = ListObjectsV2Request.builder()
                .bucket(config.bucket())
                .prefix(whole)
                .startAfter(token == null && from.compareTo(whole) > 0 ? from : null)
                .continuationToken(token)
                .maxKeys(Math.min(limit, MAX_KEYS_OF_A_PAGE))
                .build();
        ListObjectsV2Response page = send(call, "list", prefix, () -> client.listObjectsV2(request));
        // The SDK takes any empty or foreign document for an empty listing, which would confirm a deposed leader.
        if (page.isTruncated() == null) {
            throw misbehaves(prefix, "sent something else than a listing");
        }
        return page;
    }

    @Override
    public void delete(Call call, String key) {
        try {
            send(
                    call,
                    "delete",
                    key,
                    () -> client.deleteObject(
                            delete -> delete.bucket(config.bucket()).key(config.prefix() + key)));
        } catch (StoreException e) {
            // Amazon S3 does not tell that there was no such key; Google Cloud Storage does.
            if (e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
        }
    }

    private StoreException misbehaves(String key, String how) {
        return new StoreException(Kind.DOWN, "for " + url(key) + " the store " + how);
    }

    @Override
    public void close() {
        credentials.close();
        client.close();
        http.close();
    }
}
