package io.tidemark.testkit;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * Loopback ports that stay reserved while their broker is down. Each is held by a socket that is bound but does not listen: Linux
 * refuses connections to it, gives it to nobody who asks for a free port, and still lets the broker listen on it.
 */
final class Ports implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private final List<SocketChannel> holders = new ArrayList<>();

    /** A free address, as {@code host:port}. */
    @SuppressWarnings("AddressSelection") // The host is a literal address.
    String reserve() throws IOException {
        SocketChannel holder = SocketChannel.open(StandardProtocolFamily.INET);
        holders.add(holder);
        holder.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(new InetSocketAddress(HOST, 0));
        int port = holder.socket().getLocalPort();
        if (!"Linux".equals(System.getProperty("os.name"))) {
            // Other systems would not let the broker bind.
            holder.close();
        }
        return HOST + ":" + port;
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel holder : holders) {
            holder.close();
        }
    }
}
