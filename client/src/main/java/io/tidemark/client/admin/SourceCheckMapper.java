package io.tidemark.client.admin;

import io.tidemark.client.net.AdminRequest;
import io.tidemark.mapping.MirrorCheckMapper;
import io.tidemark.mapping.MirrorLinkMapper;
import io.tidemark.model.mirror.MirrorCheck;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.wire.v1.CheckSourceRequest;
import io.tidemark.wire.v1.MirrorServiceGrpc;

/** The requests of {@link MirrorAdmin} that check a source. Pure. */
final class SourceCheckMapper {
    private SourceCheckMapper() {}

    static AdminRequest<?, ?, MirrorCheck> check(String name, MirrorLink.Scope scope) {
        return request(CheckSourceRequest.newBuilder().setName(name).setScope(MirrorLinkMapper.toWire(scope)));
    }

    static AdminRequest<?, ?, MirrorCheck> reach(String name) {
        return request(CheckSourceRequest.newBuilder().setName(name).setReachOnly(true));
    }

    private static AdminRequest<?, ?, MirrorCheck> request(CheckSourceRequest.Builder request) {
        return new AdminRequest<>(
                MirrorServiceGrpc.getCheckSourceMethod(), request.build(), MirrorCheckMapper::fromWire);
    }
}
