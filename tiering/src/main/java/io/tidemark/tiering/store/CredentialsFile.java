package io.tidemark.tiering.store;

import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Credentials that follow their file, so that keys rotate without a restart. While it is unreadable the last ones stay. Thread-safe. */
final class CredentialsFile {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialsFile.class);
    private static final Duration READ_INTERVAL = Duration.ofSeconds(1);

    private final Path file;
    private final Clock clock;
    private final AtomicLong nextReadNs;
    private volatile S3Credentials credentials;
    private volatile boolean failing;

    CredentialsFile(Path file, Clock clock) throws IOException {
        this.file = file;
        this.clock = clock;
        credentials = S3Credentials.read(file);
        nextReadNs = new AtomicLong(clock.monotonicNs() + READ_INTERVAL.toNanos());
    }

    S3Credentials current() {
        long now = clock.monotonicNs();
        long due = nextReadNs.get();
        if (now - due >= 0 && nextReadNs.compareAndSet(due, now + READ_INTERVAL.toNanos())) {
            readAgain();
        }
        return credentials;
    }

    private void readAgain() {
        try {
            S3Credentials read = S3Credentials.read(file);
            if (!read.equals(credentials)) {
                LOG.info("using the new credentials in {}", file);
                credentials = read;
            }
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn("{}; the previous credentials stay in use", e.getMessage());
            }
            failing = true;
        }
    }
}
