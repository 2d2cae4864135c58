package io.tidemark.client.producer;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.Reply;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.wire.v1.BrokerNode;
import io.tidemark.wire.v1.CommitOffsetsResponse;
import io.tidemark.wire.v1.CommitTransactionOffsetsRequest;
import io.tidemark.wire.v1.EndTransactionRequest;
import io.tidemark.wire.v1.FindCoordinatorResponse;
import io.tidemark.wire.v1.InitTransactionsRequest;
import io.tidemark.wire.v1.TransactionProducer;
import io.tidemark.wire.v1.TransactionProducerResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** One broker as the coordinator of every transactional id and group. It responds at once, with the scripted errors first. */
final class FakeCoordinators {
    /** All but the lookups, as "commit 0", with the producer's epoch. */
    final List<String> requests = new ArrayList<>();

    final Deque<ErrorCode> errors = new ArrayDeque<>();
    io.tidemark.wire.v1.ErrorCode offsetError = io.tidemark.wire.v1.ErrorCode.ERROR_CODE_NONE;
    int broker = 1;
    boolean silent;
    boolean tooOld;

    @SuppressWarnings("unchecked") // each request gets its method's response
    <Q, A extends Message, T> void call(AdminRequest<Q, A, T> request, Consumer<Reply<T>> callback) {
        if (tooOld) {
            callback.accept(Reply.failed(ErrorCode.INVALID_REQUEST, "UNIMPLEMENTED, Method not found"));
            return;
        }
        A response = (A) apply(request.message());
        if (response instanceof FindCoordinatorResponse) {
            callback.accept(request.reply(response, "1"));
        } else if (!silent) {
            callback.accept(request.reply(
                    errors.isEmpty() ? response : AdminMapper.refusal(request.method(), errors.remove(), "refused"),
                    "1"));
        }
    }

    private Message apply(Object request) {
        if (request instanceof InitTransactionsRequest init) {
            requests.add("init " + init.getTransactionalId() + " " + init.getTimeoutMs());
            return grant(0);
        } else if (request instanceof EndTransactionRequest end) {
            requests.add(
                    (end.getCommit() ? "commit " : "abort ") + end.getProducer().getEpoch());
            return grant(end.getProducer().getEpoch() + 1);
        } else if (request instanceof CommitTransactionOffsetsRequest offsets) {
            requests.add("offsets " + offsets.getProducer().getEpoch() + " of "
                    + offsets.getCommit().getMemberId());
            CommitOffsetsResponse.Builder response = CommitOffsetsResponse.newBuilder();
            offsets.getCommit()
                    .getOffsetsList()
                    .forEach(each -> response.addResultsBuilder()
                            .setPartition(each.getPartition())
                            .setError(offsetError));
            return response.build();
        }
        return FindCoordinatorResponse.newBuilder()
                .setCoordinator(BrokerNode.newBuilder().setId(broker))
                .build();
    }

    private static Message grant(int epoch) {
        return TransactionProducerResponse.newBuilder()
                .setProducer(TransactionProducer.newBuilder().setId(7).setEpoch(epoch))
                .build();
    }
}
