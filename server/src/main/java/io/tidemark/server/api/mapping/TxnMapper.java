package io.tidemark.server.api.mapping;

import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.server.txn.Claims;
import io.tidemark.server.txn.OpenWrite;
import io.tidemark.server.txn.StableEnd;
import io.tidemark.server.txn.TxnPeers.MarkerWrite;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.wire.internal.v1.ClaimWritesRequest;
import io.tidemark.wire.internal.v1.ClaimWritesResponse;
import io.tidemark.wire.internal.v1.ConfirmPartitionsRequest;
import io.tidemark.wire.internal.v1.ConfirmPartitionsResponse;
import io.tidemark.wire.internal.v1.UnmarkedWrite;
import io.tidemark.wire.internal.v1.WriteMarkersRequest;
import io.tidemark.wire.v1.TransactionProducer;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** What brokers send each other for transactions, between values and messages. A malformed request is an {@link IllegalArgumentException}. */
public final class TxnMapper {
    private static final int MAX_PARTITIONS = 100_000;

    private TxnMapper() {}

    public static TransactionProducer toWire(ProducerIdAndEpoch producer) {
        return TransactionProducer.newBuilder()
                .setId(producer.id())
                .setEpoch(producer.epoch())
                .build();
    }

    public static ProducerIdAndEpoch fromWire(TransactionProducer wire) {
        if (wire.getEpoch() != (short) wire.getEpoch()) {
            throw new IllegalArgumentException("a producer epoch must fit in 16 bits");
        }
        return new ProducerIdAndEpoch(wire.getId(), (short) wire.getEpoch());
    }

    public static WriteMarkersRequest toWire(List<MarkerWrite> writes) {
        WriteMarkersRequest.Builder wire = WriteMarkersRequest.newBuilder();
        writes.forEach(write -> wire.addMarkersBuilder()
                .setPartition(AdminMapper.toWire(write.partition()))
                .setProducer(toWire(write.marker().producer()))
                .setCommit(write.marker().commit())
                .setCoordinatorEpoch(write.marker().coordinatorEpoch())
                .setNumber(write.marker().number()));
        return wire.build();
    }

    public static List<MarkerWrite> fromWire(WriteMarkersRequest wire) {
        return bounded(wire.getMarkersList()).stream()
                .map(each -> new MarkerWrite(
                        AdminMapper.fromWire(each.getPartition()),
                        new TxnMarker(
                                fromWire(each.getProducer()),
                                each.getCommit(),
                                each.getCoordinatorEpoch(),
                                each.getNumber())))
                .toList();
    }

    /** @param request a Verify, or an Add of version 2 */
    public static ConfirmPartitionsRequest toWire(TxnRequest request) {
        ConfirmPartitionsRequest.Builder wire =
                ConfirmPartitionsRequest.newBuilder().setTransactionalId(request.transactionalId());
        if (request instanceof TxnRequest.Verify verify) {
            wire.setProducer(toWire(verify.producer())).setVerifyOnly(true);
            verify.partitions().forEach(each -> wire.addPartitions(AdminMapper.toWire(each)));
        } else {
            TxnRequest.Add add = (TxnRequest.Add) request;
            wire.setProducer(toWire(add.producer()));
            add.partitions().forEach(each -> wire.addPartitions(AdminMapper.toWire(each)));
        }
        return wire.build();
    }

    public static TxnRequest fromWire(ConfirmPartitionsRequest wire) {
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        bounded(wire.getPartitionsList()).forEach(each -> partitions.add(AdminMapper.fromWire(each)));
        ProducerIdAndEpoch producer = fromWire(wire.getProducer());
        return wire.getVerifyOnly()
                ? new TxnRequest.Verify(wire.getTransactionalId(), producer, partitions)
                : new TxnRequest.Add(wire.getTransactionalId(), producer, partitions, TxnProtocol.V2);
    }

    /** @param response Added or Failed */
    public static ConfirmPartitionsResponse toWire(TxnResponse response) {
        return response instanceof TxnResponse.Failed failed
                ? Responses.withError(ConfirmPartitionsResponse.getDefaultInstance(), failed.error(), failed.message())
                : ConfirmPartitionsResponse.newBuilder()
                        .setNumber(((TxnResponse.Added) response).number())
                        .build();
    }

    public static TxnResponse fromWire(ConfirmPartitionsResponse wire) {
        ErrorCode error = ErrorCodes.fromWire(wire.getError());
        return error == ErrorCode.NONE
                ? new TxnResponse.Added(wire.getNumber())
                : new TxnResponse.Failed(error, wire.getErrorMessage());
    }

    public static ClaimWritesRequest claimRequest(List<OpenWrite> writes) {
        return ClaimWritesRequest.newBuilder().addAllWrites(unmarked(writes)).build();
    }

    public static List<OpenWrite> fromWire(ClaimWritesRequest wire) {
        return openWrites(bounded(wire.getWritesList()));
    }

    public static ClaimWritesResponse toWire(Claims claims) {
        return ClaimWritesResponse.newBuilder()
                .setLoadedPartitions(claims.loadedPartitions())
                .addAllClaimed(unmarked(claims.claimed()))
                .addAllStableEnds(claims.stableEnds().stream()
                        .map(end -> ClaimWritesResponse.StableEnd.newBuilder()
                                .setPartition(AdminMapper.toWire(end.partition()))
                                .setLastStableOffset(end.lastStableOffset())
                                .setHighWatermark(end.highWatermark())
                                .build())
                        .toList())
                .build();
    }

    public static Claims fromWire(ClaimWritesResponse wire) {
        return new Claims(
                wire.getLoadedPartitions(),
                openWrites(wire.getClaimedList()),
                wire.getStableEndsList().stream()
                        .map(end -> new StableEnd(
                                AdminMapper.fromWire(end.getPartition()),
                                end.getLastStableOffset(),
                                end.getHighWatermark()))
                        .toList());
    }

    private static List<UnmarkedWrite> unmarked(List<OpenWrite> writes) {
        return writes.stream()
                .map(write -> UnmarkedWrite.newBuilder()
                        .setPartition(AdminMapper.toWire(write.partition()))
                        .setProducerId(write.producerId())
                        .build())
                .toList();
    }

    private static List<OpenWrite> openWrites(List<UnmarkedWrite> wire) {
        return wire.stream()
                .map(write -> new OpenWrite(AdminMapper.fromWire(write.getPartition()), write.getProducerId()))
                .toList();
    }

    private static <T> List<T> bounded(List<T> partitions) {
        if (partitions.size() > MAX_PARTITIONS) {
            throw new IllegalArgumentException("a request may name at most " + MAX_PARTITIONS + " partitions");
        }
        return partitions;
    }
}
