package io.tidemark.kafkatests.kerberos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Endpoint;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.PrivilegedActionException;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/** One connection that has chosen GSSAPI. A refusal is a {@link SaslException}, and a close without one an {@link EOFException}. */
final class RawLogin implements AutoCloseable {
    private static final short SASL_HANDSHAKE = 17;
    private static final short SASL_AUTHENTICATE = 36;
    private static final int HEADER_BYTES = 10;

    private final Socket socket;

    RawLogin(String address) throws IOException {
        Endpoint broker = Endpoint.parse(address);
        socket = new Socket(broker.host(), broker.port());
        socket.setSoTimeout(60_000);
        assertThat(call(SASL_HANDSHAKE, "\0\6GSSAPI".getBytes(UTF_8)).readShort())
                .isZero();
    }

    /** A whole login, which asks in vain to act as a broker. */
    static void logIn(String address, Subject subject, String service) throws Exception {
        SaslClient client = client(service);
        byte[] first = firstToken(client, subject);
        try (RawLogin login = new RawLogin(address)) {
            assertThat(login.send(client.evaluateChallenge(login.send(first)))).isEmpty();
        }
    }

    /** As clients did before KIP-43. Waits for a response. */
    static void sendBare(String address, byte[] token) throws IOException {
        Endpoint broker = Endpoint.parse(address);
        try (Socket bare = new Socket(broker.host(), broker.port())) {
            DataOutputStream out = new DataOutputStream(bare.getOutputStream());
            out.writeInt(token.length);
            out.write(token);
            var unused = new DataInputStream(bare.getInputStream()).readInt();
        }
    }

    /** @param service as {@code name/host} */
    static SaslClient client(String service) throws SaslException {
        String[] parts = service.split("/", -1);
        return Sasl.createSaslClient(new String[] {"GSSAPI"}, "broker-1", parts[0], parts[1], Map.of(), null);
    }

    static byte[] firstToken(SaslClient client, Subject subject) throws PrivilegedActionException {
        return Subject.callAs(subject, () -> client.evaluateChallenge(new byte[0]));
    }

    byte[] send(byte[] token) throws IOException {
        DataInputStream response = call(
                SASL_AUTHENTICATE,
                ByteBuffer.allocate(Integer.BYTES + token.length)
                        .putInt(token.length)
                        .put(token)
                        .array());
        short error = response.readShort();
        String message = new String(response.readNBytes(Math.max(0, response.readShort())), UTF_8);
        if (error != 0) {
            throw new SaslException(message);
        }
        return response.readNBytes(response.readInt());
    }

    private DataInputStream call(short api, byte[] body) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + HEADER_BYTES + body.length);
        frame.putInt(HEADER_BYTES + body.length)
                .putShort(api)
                .putShort((short) 1)
                .putInt(api)
                .putShort((short) 0);
        socket.getOutputStream().write(frame.put(body).array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        DataInputStream response = new DataInputStream(new ByteArrayInputStream(in.readNBytes(in.readInt())));
        assertThat(response.readInt()).isEqualTo(api);
        return response;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
