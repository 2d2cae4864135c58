package io.tidemark.server.api;

import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches and acknowledges the records of queues. Needs READ on the group, or the whole request gets AUTHORIZATION_FAILED, and READ on each
 * topic, or its partitions do. Thread-safe, and never blocks.
 */
public final class ShareApi implements SharePort {
    private final SharePort port;

    public ShareApi(SharePort port) {
        this.port = port;
    }

    /** Acknowledgements of a partition that do not ascend, or that overlap, get INVALID_REQUEST and harm no other partition. */
    @Override
    public Cancellable exchange(Caller caller, Request request, Consumer<Result> callback) {
        PartError refusal = check(caller, request);
        if (refusal != null) {
            callback.accept(Result.failed(refusal.error(), refusal.message()));
            return () -> {};
        }
        SortedMap<PartitionId, List<Acknowledgement>> valid = new TreeMap<>();
        SortedMap<PartitionId, PartError> invalid = new TreeMap<>();
        request.acknowledgements().forEach((partition, acknowledgements) -> {
            PartError error = check(acknowledgements);
            if (error == null) {
                valid.put(partition, acknowledgements);
            } else {
                invalid.put(partition, error);
            }
        });
        return port.exchange(
                caller,
                new Request(request.member(), request.epoch(), valid, capped(request.fetch(), invalid.isEmpty())),
                invalid.isEmpty() ? callback : result -> callback.accept(with(result, invalid)));
    }

    @Override
    public void onClosed(Object connection) {
        port.onClosed(connection);
    }

    /**
     * Null if the caller may use the topic in this queue. The port asks at each use: a share session outlives changes of the ACLs, and may
     * name a topic by an id that the broker learns only later.
     */
    public static @Nullable PartError refusal(Caller caller, String topic) {
        return PartError.unauthorized(caller, Access.Operation.READ, topic);
    }

    private static @Nullable PartError check(Caller caller, Request request) {
        Member member = request.member();
        if (!isId(member.group()) || !isId(member.id())) {
            return PartError.invalid(
                    "the group and the member id must have 1 to " + GroupSettings.MAX_ID_LENGTH + " characters");
        }
        Optional<String> denied = caller.refusal(Access.toGroup(Access.Operation.READ, member.group()));
        if (denied.isPresent()) {
            return new PartError(ErrorCode.AUTHORIZATION_FAILED, denied.get());
        }
        Fetch fetch = request.fetch();
        if (fetch != null && (fetch.maxWaitMs() < 0 || fetch.maxBytes() < 0 || fetch.maxRecords() < 0)) {
            return PartError.invalid("max_wait_ms, max_bytes and max_records must not be negative");
        }
        return request.epoch() == OPEN && !member.isNative() ? checkOpening(request) : null;
    }

    private static @Nullable PartError checkOpening(Request request) {
        if (request.fetch() == null) {
            return new PartError(ErrorCode.INVALID_FETCH_SESSION_EPOCH, "only a fetch opens a share session");
        }
        return request.acknowledgements().isEmpty()
                ? null
                : PartError.invalid("the request that opens a share session cannot acknowledge");
    }

    private static boolean isId(String id) {
        return !id.isEmpty() && id.length() <= GroupSettings.MAX_ID_LENGTH;
    }

    private static @Nullable PartError check(List<Acknowledgement> acknowledgements) {
        long previous = -1;
        for (Acknowledgement each : acknowledgements) {
            if (each.first() <= previous || each.last() < each.first() || each.last() == Long.MAX_VALUE) {
                return PartError.invalid("acknowledged ranges must be offsets that ascend and do not overlap");
            }
            if (each.delayMs() < Acknowledgement.QUEUE_DELAY) {
                return PartError.invalid("a delay must not be negative");
            }
            previous = each.last();
        }
        return null;
    }

    private static @Nullable Fetch capped(@Nullable Fetch fetch, boolean mayWait) {
        return fetch == null
                ? null
                : new Fetch(
                        fetch.added(),
                        fetch.forgotten(),
                        mayWait ? Math.min(FetchApi.MAX_WAIT_MS, fetch.maxWaitMs()) : 0,
                        fetch.maxBytes(),
                        fetch.maxRecords(),
                        fetch.isExact());
    }

    private static Result with(Result result, SortedMap<PartitionId, PartError> invalid) {
        if (result.error() != ErrorCode.NONE) {
            return result;
        }
        SortedMap<PartitionId, Part> parts = new TreeMap<>();
        result.partitions().forEach(part -> parts.put(part.partition(), part));
        invalid.forEach((id, error) -> {
            Part fetched = parts.getOrDefault(id, new Part(id, null, null, ByteBuffer.allocate(0), List.of()));
            parts.put(id, new Part(id, fetched.fetchError(), error, fetched.batches(), fetched.acquired()));
        });
        return new Result(
                ErrorCode.NONE, "", result.lockMs(), List.copyOf(parts.values()), result.lease(), result.release());
    }
}
