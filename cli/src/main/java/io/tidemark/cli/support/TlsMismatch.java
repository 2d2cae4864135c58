package io.tidemark.cli.support;

import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** When only one end speaks TLS, a client sees no more than a broken connection. This finds out afterwards whether that was why. */
final class TlsMismatch {
    private static final int PATIENCE_MS = 500;
    private static final int MAX_PROBES = 3;

    /** The first byte of a TLS server's answer to a hello, and that of HTTP/2's settings, which come unasked. */
    private static final int TLS_HANDSHAKE = 22;

    private static final int HTTP2_FRAME = 0;

    private TlsMismatch() {}

    /** The failure to report, if a broker speaks what this command does not. */
    static Optional<CommandFailure> find(String what, List<Endpoint> brokers, boolean usesTls) {
        return brokers.stream()
                .limit(MAX_PROBES)
                .filter(broker -> answerToHello(broker) == (usesTls ? HTTP2_FRAME : TLS_HANDSHAKE))
                .findFirst()
                .map(broker -> new CommandFailure(
                        ExitCode.CANNOT_CONNECT,
                        what + ": broker " + broker + (usesTls ? " does not use TLS" : " requires TLS"),
                        (usesTls ? "omit" : "give") + " --tls-ca and --tls-cert (TIDEMARK_TLS_CA, TIDEMARK_TLS_CERT)"));
    }

    /** Its first byte, or -1. */
    private static int answerToHello(Endpoint broker) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(broker.host(), broker.port()), PATIENCE_MS);
            socket.setSoTimeout(PATIENCE_MS);
            // A hello would leave a stack trace in the log of a plaintext broker, which speaks first.
            int unasked = firstByte(socket);
            if (unasked >= 0) {
                return unasked;
            }
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            byte[] hello = new byte[engine.getSession().getPacketBufferSize()];
            int length =
                    engine.wrap(ByteBuffer.allocate(0), ByteBuffer.wrap(hello)).bytesProduced();
            socket.getOutputStream().write(hello, 0, length);
            return firstByte(socket);
        } catch (IOException | GeneralSecurityException e) {
            return -1;
        }
    }

    private static int firstByte(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read();
        } catch (SocketTimeoutException e) {
            return -1;
        }
    }
}
