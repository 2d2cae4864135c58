package io.tidemark.coordination.zookeeper;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Two addresses of one server, which stand for members of an ensemble that can fall silent. */
final class MutedMembers implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final List<Closeable> sockets = new CopyOnWriteArrayList<>();
    private final List<Integer> used = new CopyOnWriteArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private volatile List<Integer> muted = List.of();
    private volatile boolean dropped;

    MutedMembers(int serverPort) throws IOException {
        for (int member = 0; member < 2; member++) {
            ServerSocket listener = new ServerSocket();
            listener.bind(new InetSocketAddress(HOST, 0));
            sockets.add(listener);
            addresses.add(HOST + ":" + listener.getLocalPort());
            new Thread(() -> accept(listener, serverPort), "member").start();
        }
    }

    String connect() {
        return String.join(",", addresses);
    }

    void muteThoseInUse() {
        muted = List.copyOf(used);
    }

    boolean hasDropped() {
        return dropped;
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }

    private void accept(ServerSocket listener, int serverPort) {
        int port = listener.getLocalPort();
        try {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                Socket server = new Socket();
                sockets.addAll(List.of(client, server));
                server.connect(new InetSocketAddress(HOST, serverPort));
                used.add(port);
                new Thread(() -> relay(client, server, port), "requests").start();
                new Thread(() -> relay(server, client, port), "responses").start();
            }
        } catch (IOException e) {
            // The listener was closed.
        }
    }

    private void relay(Socket from, Socket to, int port) {
        byte[] bytes = new byte[4_096];
        try {
            for (int read = 0; read >= 0; read = from.getInputStream().read(bytes)) {
                if (muted.contains(port)) {
                    dropped = true;
                } else {
                    to.getOutputStream().write(bytes, 0, read);
                }
            }
        } catch (IOException e) {
            // One of the two was closed.
        }
    }
}
