package io.tidemark.chaos.security;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.Attempt;
import io.tidemark.chaos.model.Attempt.Result;
import io.tidemark.model.Endpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;

/** Single requests of Kafka's protocol at one broker, on one connection with TLS. Blocks. */
final class KafkaCaller implements AutoCloseable {
    private static final short SASL_VERSION = 1;
    private static final short PRODUCE_VERSION = 9;
    /** The last that names topics. */
    private static final short FETCH_VERSION = 12;

    private static final int MAX_BYTES = 1 << 10;

    private final Socket socket;
    private int requests;

    KafkaCaller(Endpoint broker, SSLSocketFactory sockets) throws IOException {
        socket = sockets.createSocket(broker.host(), broker.port());
        socket.setSoTimeout(Outsiders.TIMEOUT_MS);
    }

    /** Sockets that trust that authority alone. */
    static SSLSocketFactory trusting(Path ca) {
        try (InputStream pem = Files.newInputStream(ca)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot use " + ca, e);
        }
    }

    Result logIn(Account account, String password) throws IOException {
        send(new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("PLAIN"), SASL_VERSION));
        byte[] token = ("\0" + account + "\0" + password).getBytes(StandardCharsets.UTF_8);
        AbstractResponse response =
                send(new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(token), SASL_VERSION));
        return Result.of(List.copyOf(response.errorCounts().keySet()), Errors.NONE, Errors.SASL_AUTHENTICATION_FAILED);
    }

    Result write(int partitions, ByteBuffer batch) throws IOException {
        var topic = new ProduceRequestData.TopicProduceData().setName(Attempt.TOPIC);
        for (int number = 0; number < partitions; number++) {
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(number)
                            .setRecords(MemoryRecords.readableRecords(batch.duplicate())));
        }
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(Outsiders.TIMEOUT_MS);
        request.topicData().add(topic);
        AbstractResponse response = send(new ProduceRequest(request, PRODUCE_VERSION));
        return Result.of(List.copyOf(response.errorCounts().keySet()), Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    Result read(int partitions) throws IOException {
        var topic = new FetchRequestData.FetchTopic().setTopic(Attempt.TOPIC);
        for (int number = 0; number < partitions; number++) {
            topic.partitions()
                    .add(new FetchRequestData.FetchPartition()
                            .setPartition(number)
                            .setPartitionMaxBytes(MAX_BYTES));
        }
        var response =
                (FetchResponse) send(new FetchRequest(new FetchRequestData().setTopics(List.of(topic)), FETCH_VERSION));
        List<Errors> errors = response.data().responses().stream()
                .flatMap(each -> each.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .toList();
        return Result.of(errors, Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private AbstractResponse send(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "chaos-outsider", requests++);
        ByteBuffer bytes = request.serializeWithHeader(header);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
    }
}
