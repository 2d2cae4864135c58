package io.tidemark.bench.flood;

import io.tidemark.bench.logs.Batches;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The flood's process. It repeats prepared Produce requests, which costs far less than a broker spends on them. Each line of input,
 * {@code true} or {@code false}, says whether to send, and gets the number of responses so far. It exits at an error or the input's end.
 */
public final class Flood {
    private static final int IN_FLIGHT = 5;
    private static final short VERSION = 7;
    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_HEADER_BYTES = 128;

    /** In a response: after the size, the correlation id, one topic and one partition's index. */
    private static final int ERROR_AT = 4 + 4 + 4 + 2 + Site.TOPIC.length() + 4 + 4;

    private final Selector selector;
    private final List<Connection> connections = new ArrayList<>();
    private final AtomicLong responses = new AtomicLong();
    private volatile boolean isOn;

    private Flood(Selector selector) {
        this.selector = selector;
    }

    /** Takes the number of connections, the bytes of a batch, and then each partition as {@code INDEX:HOST:PORT}. */
    public static void main(String[] words) throws IOException {
        Flood flood = new Flood(Selector.open());
        ByteBuffer batch = new Batches(Integer.parseInt(words[1])).plain();
        for (int i = 0; i < Integer.parseInt(words[0]); i++) {
            String[] target = words[2 + i % (words.length - 2)].split(":", -1);
            flood.connect(
                    new InetSocketAddress(target[1], Integer.parseInt(target[2])),
                    requests(Integer.parseInt(target[0]), batch));
        }
        new Thread(flood::sendUntilFailure, "flood").start();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            flood.isOn = Boolean.parseBoolean(line);
            flood.selector.wakeup();
            System.out.println(flood.responses.get());
        }
        System.exit(0);
    }

    /** {@link #IN_FLIGHT} equal requests. */
    private static ByteBuffer requests(int partition, ByteBuffer batch) {
        ByteBuffer all = ByteBuffer.allocateDirect(IN_FLIGHT * (MAX_HEADER_BYTES + batch.remaining()));
        for (int i = 0; i < IN_FLIGHT; i++) {
            int start = all.position();
            all.putInt(0).putShort((short) 0).putShort(VERSION).putInt(0); // size, API key, version, correlation id
            putString(all, "flood");
            all.putShort((short) -1).putShort((short) -1).putInt(TIMEOUT_MS); // no transactional id, acks=all
            putString(all.putInt(1), Site.TOPIC);
            all.putInt(1).putInt(partition).putInt(batch.remaining()).put(batch.duplicate());
            all.putInt(start, all.position() - start - Integer.BYTES);
        }
        return all.flip();
    }

    private static void putString(ByteBuffer to, String ascii) {
        to.putShort((short) ascii.length()).put(ascii.getBytes(StandardCharsets.US_ASCII));
    }

    private void connect(InetSocketAddress broker, ByteBuffer requests) throws IOException {
        SocketChannel socket = SocketChannel.open(broker);
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
        Connection connection = new Connection(socket, socket.register(selector, SelectionKey.OP_READ), requests);
        connection.key.attach(connection);
        connections.add(connection);
    }

    private void sendUntilFailure() {
        try {
            while (true) {
                selector.select();
                for (SelectionKey key : selector.selectedKeys()) {
                    ((Connection) key.attachment()).read();
                }
                selector.selectedKeys().clear();
                for (Connection connection : connections) {
                    connection.write();
                }
            }
        } catch (IOException | RuntimeException e) {
            System.err.println("flood: " + e);
            System.exit(1);
        }
    }

    private final class Connection {
        private final SocketChannel socket;
        private final SelectionKey key;
        private final ByteBuffer out;
        private final ByteBuffer in = ByteBuffer.allocateDirect(IN_FLIGHT * MAX_HEADER_BYTES);
        private final int requestBytes;
        private int inFlight;
        private boolean isFull;

        Connection(SocketChannel socket, SelectionKey key, ByteBuffer requests) {
            this.socket = socket;
            this.key = key;
            this.requestBytes = requests.remaining() / IN_FLIGHT;
            this.out = requests.limit(0);
        }

        void read() throws IOException {
            isFull &= !key.isWritable();
            if (socket.read(in) < 0) {
                throw new EOFException("the broker closed a connection");
            }
            in.flip();
            while (in.remaining() >= Integer.BYTES && in.remaining() >= Integer.BYTES + in.getInt(in.position())) {
                short error = in.getShort(in.position() + ERROR_AT);
                if (error != 0) {
                    throw new IOException("the broker responded with error " + error);
                }
                in.position(in.position() + Integer.BYTES + in.getInt(in.position()));
                inFlight--;
                responses.incrementAndGet();
            }
            in.compact();
        }

        void write() throws IOException {
            if (isOn && !out.hasRemaining()) {
                out.clear().limit((IN_FLIGHT - inFlight) * requestBytes);
                inFlight = IN_FLIGHT;
            }
            if (out.hasRemaining() && !isFull) {
                socket.write(out);
                isFull = out.hasRemaining();
                boolean hasMore = isFull || inFlight < IN_FLIGHT;
                key.interestOps(SelectionKey.OP_READ | (hasMore ? SelectionKey.OP_WRITE : 0));
            } else if (!isFull) {
                key.interestOps(SelectionKey.OP_READ);
            }
        }
    }
}
