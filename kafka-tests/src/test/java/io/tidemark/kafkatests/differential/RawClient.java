package io.tidemark.kafkatests.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;

/** A blocking connection that sends any request at any version, without the checks of a real client. Reconnects after a close. */
final class RawClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;

    private final String address;
    private final SocketFactory sockets;
    private Socket socket;
    private int correlationId;

    RawClient(String address, SocketFactory sockets) {
        this.sockets = sockets;
        this.address = address;
    }

    /** The response as JSON, or an object with the field {@code connection} if there is none. */
    JsonNode call(ApiMessage request, short version) throws IOException {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        int id = ++correlationId;
        try {
            write(frame(request, version, id));
            if (request instanceof ProduceRequestData produce && produce.acks() == 0) {
                // Responses come in order, so that of a later request proves that this one has none.
                write(frame(new ApiVersionsRequestData(), (short) 0, ++correlationId));
                return connection(read().getInt() == id ? "responded" : "silent");
            }
            return parse(api, version, id, read());
        } catch (EOFException | SocketException | SSLException e) {
            close();
            return connection("closed");
        } catch (SocketTimeoutException e) {
            close();
            return connection("hangs");
        }
    }

    /** Sends bytes as they are. */
    JsonNode send(byte[] frame) throws IOException {
        try {
            write(frame);
            read();
            return connection("responded");
        } catch (EOFException | SocketException | SSLException e) {
            return connection("closed");
        } catch (SocketTimeoutException e) {
            return connection("hangs");
        } finally {
            close();
        }
    }

    private static JsonNode parse(ApiKeys api, short asked, int id, ByteBuffer frame) throws IOException {
        if (ResponseHeader.parse(frame, api.responseHeaderVersion(asked)).correlationId() != id) {
            throw new IOException("wrong correlation id in a response to " + api);
        }
        boolean refused =
                api == ApiKeys.API_VERSIONS && frame.getShort(frame.position()) == Errors.UNSUPPORTED_VERSION.code();
        short version = refused ? 0 : asked;
        ApiMessage response = api.messageType.newResponse();
        response.read(new ByteBufferAccessor(frame), version);
        if (frame.hasRemaining()) {
            throw new IOException(frame.remaining() + " bytes after a response to " + api);
        }
        JsonNode json = toJson(response, version);
        if (response instanceof FetchResponseData fetch) {
            // The converter writes all records as empty.
            Iterator<JsonNode> partitions = json.findParents("partitionIndex").iterator();
            fetch.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(partition -> ((ObjectNode) partitions.next())
                            .put(
                                    "records",
                                    partition.records() instanceof MemoryRecords records
                                            ? Utils.toArray(records.buffer())
                                            : null));
        }
        return json;
    }

    private static JsonNode toJson(ApiMessage response, short version) {
        try {
            return (JsonNode) Class.forName(response.getClass().getName() + "JsonConverter")
                    .getMethod("write", response.getClass(), short.class)
                    .invoke(null, response, version);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] frame(ApiMessage request, short version, int id) {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "differential", id);
        byte[] bytes = Utils.toArray(RequestUtils.serialize(header.data(), header.headerVersion(), request, version));
        return ByteBuffer.allocate(4 + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    private void write(byte[] frame) throws IOException {
        if (socket == null) {
            try {
                socket = sockets.createSocket(Utils.getHost(address), Utils.getPort(address));
            } catch (SocketException e) {
                throw new IOException("cannot connect to " + address, e);
            }
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
        }
        socket.getOutputStream().write(frame);
    }

    private ByteBuffer read() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    private static JsonNode connection(String state) {
        return Script.JSON.createObjectNode().put("connection", state);
    }

    @Override
    public void close() {
        if (socket != null) {
            // With TLS, closing writes, which fails if the broker has closed first.
            Utils.closeQuietly(socket, address);
            socket = null;
        }
    }
}
