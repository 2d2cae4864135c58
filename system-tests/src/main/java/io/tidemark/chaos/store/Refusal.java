package io.tidemark.chaos.store;

/** An error of S3 with which the store responds in place of serving a request. */
public enum Refusal {
    INTERNAL_ERROR(500, "InternalError"),
    SLOW_DOWN(503, "SlowDown"),
    BAD_CREDENTIALS(403, "InvalidAccessKeyId"),
    /** MinIO's, and only to puts. */
    FULL(507, "XMinioStorageFull"),
    NO_BUCKET(404, "NoSuchBucket");

    private final int status;
    private final String code;

    Refusal(int status, String code) {
        this.status = status;
        this.code = code;
    }

    boolean appliesTo(String method) {
        return this != FULL || method.equals("PUT");
    }

    HttpMessage response() {
        return HttpMessage.response(
                status, "<Error><Code>" + code + "</Code><Message>a fault of the test</Message></Error>");
    }
}
