package io.tidemark.bench.compare;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The least that replication can cost here. A leader reads from a socket, and writes to its file and to the sockets of two
 * followers, which write to theirs. There is no protocol, checksum or acknowledgement.
 */
final class Floor implements AutoCloseable {
    /** Stands for a system in samples. */
    static final String NAME = "floor";

    private final ServerSocketChannel listener = ServerSocketChannel.open();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<WritableByteChannel> opened = new ArrayList<>();
    private final List<Future<Long>> replicas = new ArrayList<>();
    private final Path directory;
    private final int batchBytes;
    private final long batches;

    private Floor(Path directory, int batchBytes, long batches) throws IOException {
        this.directory = directory;
        this.batchBytes = batchBytes;
        this.batches = batches;
    }

    /** Processor seconds of the three replicas, without the sender, per 10^9 bytes sent. The files are deleted. */
    static double secondsPerGb(Path directory, int batchBytes, long bytes) throws InterruptedException {
        long batches = Math.max(1, bytes / batchBytes);
        try (Floor floor = new Floor(directory, batchBytes, batches)) {
            return (double) floor.cpuNs() / (batches * batchBytes);
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw new JobFailure("the floor could not be measured: " + e);
        }
    }

    private long cpuNs() throws IOException, InterruptedException, ExecutionException, TimeoutException {
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel leader = startReplica(List.of(startReplica(List.of()), startReplica(List.of())));
        var ignored = threads.submit(() -> {
            ByteBuffer batch = ByteBuffer.allocateDirect(batchBytes);
            for (long i = 0; i < batches; i++) {
                write(batch, leader);
            }
            return null;
        });
        long sum = 0;
        for (Future<Long> replica : replicas) {
            sum += replica.get(1, TimeUnit.MINUTES);
        }
        return sum;
    }

    /** Returns the socket that leads to the new replica. */
    private SocketChannel startReplica(List<SocketChannel> followers) throws IOException {
        SocketChannel sender = closeLater(SocketChannel.open(listener.getLocalAddress()));
        SocketChannel source = closeLater(listener.accept());
        List<WritableByteChannel> sinks = new ArrayList<>(followers);
        Path file = directory.resolve("floor-" + replicas.size());
        sinks.add(closeLater(FileChannel.open(file, CREATE_NEW, WRITE, DELETE_ON_CLOSE)));
        replicas.add(threads.submit(() -> copy(source, sinks)));
        return sender;
    }

    private long copy(SocketChannel source, List<WritableByteChannel> sinks) throws IOException {
        ByteBuffer batch = ByteBuffer.allocateDirect(batchBytes);
        long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (long i = 0; i < batches; i++) {
            batch.clear();
            while (batch.hasRemaining()) {
                if (source.read(batch) < 0) {
                    throw new IOException("the socket was closed after " + i + " batches");
                }
            }
            for (WritableByteChannel sink : sinks) {
                write(batch, sink);
            }
        }
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs;
    }

    private static void write(ByteBuffer batch, WritableByteChannel sink) throws IOException {
        batch.clear();
        while (batch.hasRemaining()) {
            sink.write(batch);
        }
    }

    private <T extends WritableByteChannel> T closeLater(T channel) {
        opened.add(channel);
        return channel;
    }

    @Override
    public void close() throws IOException {
        threads.shutdown();
        listener.close();
        for (WritableByteChannel channel : opened) {
            channel.close();
        }
    }
}
