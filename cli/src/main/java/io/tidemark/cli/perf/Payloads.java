package io.tidemark.cli.perf;

import io.tidemark.cli.records.EncodingOption;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The values that a measured producer sends in turn, made before the measurement. */
final class Payloads {
    private static final int COUNT = 1_000;
    private static final int MAX_FILE_BYTES = 64 << 20;
    /** Of Knuth's 64-bit linear congruential generator. */
    private static final long MULTIPLIER = 6364136223846793005L;

    private static final long INCREMENT = 1442695040888963407L;

    private Payloads() {}

    /** Different values, the same in each run. */
    static ByteBuffer[] made(int sizeBytes) {
        long state = sizeBytes;
        ByteBuffer[] payloads = new ByteBuffer[COUNT];
        for (int i = 0; i < COUNT; i++) {
            byte[] bytes = new byte[sizeBytes];
            for (int j = 0; j < sizeBytes; j++) {
                state = state * MULTIPLIER + INCREMENT;
                bytes[j] = (byte) ('a' + Long.remainderUnsigned(state >>> 33, 26));
            }
            payloads[i] = ByteBuffer.wrap(bytes);
        }
        return payloads;
    }

    /**
     * The lines of a file, whatever their bytes, without their ends.
     *
     * @throws CommandFailure if it cannot be read, has no line, or is larger than 64 MiB
     */
    static ByteBuffer[] linesOf(Path file, EncodingOption encoding, Consumer<String> warnings) {
        long number = 0;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = encoding.apply(in).readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--payload-file " + file + " is larger than " + MAX_FILE_BYTES + " bytes");
            }
            List<byte[]> lines = new String(bytes, StandardCharsets.ISO_8859_1)
                    .lines()
                    .map(line -> line.getBytes(StandardCharsets.ISO_8859_1))
                    .toList();
            if (lines.isEmpty()) {
                throw new CommandFailure(ExitCode.USAGE, "--payload-file " + file + " is empty");
            }
            for (byte[] line : lines) {
                encoding.check(line, ++number, warnings);
            }
            return lines.stream().map(ByteBuffer::wrap).toArray(ByteBuffer[]::new);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.FAILED, "--payload-file " + file + ", line " + number + ": " + e.getMessage());
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot read --payload-file " + file + ": " + e.getMessage());
        }
    }
}
