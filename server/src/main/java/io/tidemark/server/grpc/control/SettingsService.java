package io.tidemark.server.grpc.control;

import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.tidemark.mapping.BrokersMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.SettingsApi;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.server.settings.SettingRefusal;
import io.tidemark.wire.v1.AlterGroupSettingsRequest;
import io.tidemark.wire.v1.AlterLogLevelsRequest;
import io.tidemark.wire.v1.AlterSettingsResponse;
import io.tidemark.wire.v1.DescribeConfigsResponse;
import io.tidemark.wire.v1.DescribeGroupSettingsRequest;
import io.tidemark.wire.v1.DescribeLogLevelsRequest;
import io.tidemark.wire.v1.ListGroupSettingsRequest;
import io.tidemark.wire.v1.ListGroupSettingsResponse;
import io.tidemark.wire.v1.SettingsServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** {@link SettingsApi} over gRPC. */
public final class SettingsService extends SettingsServiceGrpc.SettingsServiceImplBase {
    private static final AlterSettingsResponse NOT_ALTERED = AlterSettingsResponse.getDefaultInstance();
    private static final DescribeConfigsResponse NOT_DESCRIBED = DescribeConfigsResponse.getDefaultInstance();

    private final SettingsApi api;
    private final RequestMeters meters;

    @FunctionalInterface
    private interface Call<A> {
        void run(Caller caller, UnaryResponder<A> responder) throws NotAuthorizedException, SettingRefusal;
    }

    public SettingsService(SettingsApi api, StreamContext context) {
        this.api = api;
        this.meters = context.meters();
    }

    @Override
    public void describeGroupSettings(
            DescribeGroupSettingsRequest request, StreamObserver<DescribeConfigsResponse> observer) {
        serve("DescribeGroupSettings", observer, NOT_DESCRIBED, (caller, responder) -> {
            var entries = api.describeGroup(caller, request.getGroup());
            responder.respond(BrokersMapper.entriesToWire(entries), ErrorCode.NONE);
        });
    }

    @Override
    public void alterGroupSettings(AlterGroupSettingsRequest request, StreamObserver<AlterSettingsResponse> observer) {
        serve("AlterGroupSettings", observer, NOT_ALTERED, (caller, responder) -> {
            SettingsChange change = change(request.getSetMap(), request.getUnsetList());
            api.alterGroup(caller, request.getGroup(), change, request.getValidateOnly(), outcome -> {
                if (outcome.error() == ErrorCode.NONE) {
                    responder.respond(altered(outcome.overrides()), ErrorCode.NONE);
                } else {
                    refuse(responder, NOT_ALTERED, outcome.error(), outcome.message());
                }
            });
        });
    }

    @Override
    public void listGroupSettings(
            ListGroupSettingsRequest request, StreamObserver<ListGroupSettingsResponse> observer) {
        serve("ListGroupSettings", observer, ListGroupSettingsResponse.getDefaultInstance(), (caller, responder) -> {
            var response = ListGroupSettingsResponse.newBuilder().addAllGroups(api.listGroups(caller));
            responder.respond(response.build(), ErrorCode.NONE);
        });
    }

    @Override
    public void describeLogLevels(DescribeLogLevelsRequest request, StreamObserver<DescribeConfigsResponse> observer) {
        serve("DescribeLogLevels", observer, NOT_DESCRIBED, (caller, responder) -> {
            var entries = api.describeLoggers(caller);
            responder.respond(BrokersMapper.entriesToWire(entries), ErrorCode.NONE);
        });
    }

    @Override
    public void alterLogLevels(AlterLogLevelsRequest request, StreamObserver<AlterSettingsResponse> observer) {
        serve("AlterLogLevels", observer, NOT_ALTERED, (caller, responder) -> {
            SettingsChange change = change(request.getSetMap(), request.getUnsetList());
            responder.respond(altered(api.alterLoggers(caller, change, request.getValidateOnly())), ErrorCode.NONE);
        });
    }

    private <A extends Message> void serve(String rpc, StreamObserver<A> observer, A empty, Call<A> call) {
        UnaryResponder<A> responder = new UnaryResponder<>(observer, meters.of(rpc));
        try {
            call.run(CallerContext.current(), responder);
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        } catch (SettingRefusal e) {
            refuse(responder, empty, e.error(), String.valueOf(e.getMessage()));
        }
    }

    private static <A extends Message> void refuse(UnaryResponder<A> responder, A empty, ErrorCode error, String why) {
        responder.respond(Responses.withError(empty, error, Responses.brief(why)), error);
    }

    private static SettingsChange change(Map<String, String> set, List<String> unset) {
        return new SettingsChange(new TreeMap<>(set), new TreeSet<>(unset));
    }

    private static AlterSettingsResponse altered(Map<String, String> overrides) {
        return AlterSettingsResponse.newBuilder().putAllOverrides(overrides).build();
    }
}
