package io.tidemark.server.boot;

import io.tidemark.record.Codec;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.grpc.NettyLoops;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the native libraries at the start, so that a broker is never ready without one of its codecs. */
final class NativeLibraries {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);

    /** A line of {@code /proc/self/maps} with a copy that snappy-java or lz4-java has unpacked under a random name. */
    private static final Pattern UNPACKED =
            Pattern.compile("[^/]*(/.*/(snappy-[^/]+-libsnappyjava|liblz4-java-\\d+)\\.so)");

    private NativeLibraries() {}

    static void load() throws StartFailure {
        try {
            for (Codec codec : Codec.values()) {
                codec.load();
            }
        } catch (UnsatisfiedLinkError e) {
            throw new StartFailure(ExitStatus.CONFIGURATION, String.valueOf(e.getMessage()));
        } finally {
            deleteUnpacked();
        }
        NettyLoops.whyNotNative().ifPresent(why -> LOG.warn("cannot load native epoll, using NIO: {}", why.toString()));
    }

    /** The libraries would delete their copies at a normal exit, which a broker never makes. A mapped file needs no name. */
    private static void deleteUnpacked() {
        try {
            List<String> mappings = Files.readAllLines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1);
            for (String mapping : mappings) {
                Matcher unpacked = UNPACKED.matcher(mapping);
                if (unpacked.matches()) {
                    Files.deleteIfExists(Path.of(unpacked.group(1)));
                    Files.deleteIfExists(Path.of(unpacked.group(1) + ".lck"));
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("the unpacked native libraries stay in the temporary directory", e);
        }
    }
}
