package io.tidemark.server.audit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.tidemark.core.config.AuditConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One rotated file of the audit log, and the lines that wait for it. Any thread may offer a line; one thread writes. The file is opened for
 * each write, so another program may move or delete it.
 */
final class AuditFile {
    private final Path directory;
    private final String name;
    private final AuditConfig config;
    private final long maxWaitingBytes;
    private final Queue<String> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();

    /** @param name without the ending */
    AuditFile(Path directory, String name, AuditConfig config, long maxWaitingBytes) {
        this.directory = directory;
        this.name = name;
        this.config = config;
        this.maxWaitingBytes = maxWaitingBytes;
    }

    /** Generation 0 is the current file. */
    Path path(int generation) {
        return directory.resolve(name + (generation == 0 ? "" : "." + generation) + ".jsonl");
    }

    /** Whether there was room for the line, which must be ASCII. */
    boolean offer(String line) {
        if (waitingBytes.addAndGet(line.length()) > maxWaitingBytes) {
            waitingBytes.addAndGet(-line.length());
            return false;
        }
        return waiting.add(line);
    }

    boolean hasWaitingLines() {
        return !waiting.isEmpty();
    }

    /** Creates the file if it is missing, and appends and fsyncs what waits. After a failure, a line that is not written whole still waits. */
    void write() throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        while (!appendWhatFits()) {
            rotate();
        }
    }

    /** Returns whether that was all. */
    private boolean appendWhatFits() throws IOException {
        try (FileChannel file = FileChannel.open(path(0), CREATE, APPEND)) {
            long size = file.size();
            if (size > 0 && !endsLine(size)) {
                size += append(file, "\n");
            }
            String line = waiting.peek();
            while (line != null && (size == 0 || size + line.length() <= config.fileBytes())) {
                size += append(file, line);
                waitingBytes.addAndGet(-waiting.remove().length());
                line = waiting.peek();
            }
            file.force(false);
            return line == null;
        }
    }

    private boolean endsLine(long size) throws IOException {
        try (FileChannel file = FileChannel.open(path(0))) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return file.read(last, size - 1) != 1 || last.get(0) == '\n';
        }
    }

    private static int append(FileChannel file, String line) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII));
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            // A full disk takes a part of the line.
            file.truncate(Math.max(0, file.size() - bytes.position()));
            throw e;
        }
        return bytes.limit();
    }

    /** Stops at the first generation that is missing, so a rotation that failed halfway deletes nothing more when it is repeated. */
    private void rotate() throws IOException {
        int free = 1;
        while (free < config.files() - 1 && Files.exists(path(free))) {
            free++;
        }
        for (int to = free; to > 0; to--) {
            Files.move(path(to - 1), path(to), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
