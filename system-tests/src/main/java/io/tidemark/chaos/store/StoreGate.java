package io.tidemark.chaos.store;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Pattern;

/**
 * The main class of the store's process: starts S3Proxy, and passes requests on to it. It adds the refusals that a test asks for, and
 * keeps listings apart from writes. S3Proxy lists its temporary files, and ends a listing early, without an error, if a file is
 * renamed or deleted meanwhile; fencing needs complete listings. No other module of Tidemark is on its class path.
 */
public final class StoreGate {
    private static final Pattern LISTING = Pattern.compile("GET /[^/? ]*/?[? ]");
    private static final int BACKLOG = 256;

    private final StoreFiles store;
    private final InetSocketAddress upstream;
    private final ReadWriteLock listings = new ReentrantReadWriteLock(true);

    private StoreGate(StoreFiles store, InetSocketAddress upstream) {
        this.store = store;
        this.upstream = upstream;
    }

    /** Arguments: the store's directory, its host, the port for clients, and a free port for S3Proxy. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        StoreFiles store = new StoreFiles(Path.of(arguments[0]));
        InetSocketAddress upstream = new InetSocketAddress(arguments[1], Integer.parseInt(arguments[3]));
        String[] options = {
            "--properties", store.prepare(arguments[1] + ":" + arguments[3]).toString()
        };
        // It is on the class path of this process only, and returns once it listens.
        Class.forName("org.gaul.s3proxy.Main").getMethod("main", String[].class).invoke(null, (Object) options);
        new StoreGate(store, upstream).listen(new InetSocketAddress(arguments[1], Integer.parseInt(arguments[2])));
    }

    private void listen(InetSocketAddress address) throws IOException {
        try (ServerSocket port = new ServerSocket()) {
            port.bind(address, BACKLOG);
            while (true) {
                Socket client = port.accept();
                new Thread(() -> serve(client), "gate").start();
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(client.getInputStream());
            while (true) {
                respond(HttpMessage.readRequest(in, client.getOutputStream())).writeTo(client.getOutputStream());
            }
        } catch (IOException ended) {
            // Every connection ends so. If S3Proxy was the cause, the client sees its call fail.
        }
    }

    /** The request is whole, so a client that stalls holds no lock. */
    private HttpMessage respond(HttpMessage request) throws IOException {
        Optional<Refusal> refusal = store.refusal().filter(each -> each.appliesTo(request.method()));
        if (refusal.isPresent()) {
            return refusal.get().response();
        }
        Lock lock = LISTING.matcher(request.firstLine()).lookingAt() ? listings.writeLock() : listings.readLock();
        lock.lock();
        try (Socket socket = new Socket(upstream.getAddress(), upstream.getPort())) {
            socket.setTcpNoDelay(true);
            request.set("Connection", "close");
            request.writeTo(socket.getOutputStream());
            return HttpMessage.readLastResponse(new BufferedInputStream(socket.getInputStream()));
        } finally {
            lock.unlock();
        }
    }
}
