package io.tidemark.client.admin;

import io.tidemark.client.net.AdminRequest;
import io.tidemark.mapping.MirrorLinkMapper;
import io.tidemark.mapping.MirrorMapper;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.SourceTopics;
import io.tidemark.wire.v1.DescribeMirrorsRequest;
import io.tidemark.wire.v1.DescribeSourceRequest;
import io.tidemark.wire.v1.MirrorServiceGrpc;

/** The requests of {@link MirrorAdmin} that describe links and sources. Pure. */
final class MirrorAdminMapper {
    private MirrorAdminMapper() {}

    static AdminRequest<?, ?, BrokerMirrors> describe(String link) {
        return describe(DescribeMirrorsRequest.newBuilder().setLink(link));
    }

    static AdminRequest<?, ?, BrokerMirrors> describeLocal(String link) {
        return describe(DescribeMirrorsRequest.newBuilder().setLink(link).setLocalOnly(true));
    }

    static AdminRequest<?, ?, SourceTopics> describeSource(String name, MirrorLink.Scope scope) {
        return new AdminRequest<>(
                MirrorServiceGrpc.getDescribeSourceMethod(),
                DescribeSourceRequest.newBuilder()
                        .setName(name)
                        .setScope(MirrorLinkMapper.toWire(scope))
                        .build(),
                response -> MirrorMapper.fromWire(response));
    }

    private static AdminRequest<?, ?, BrokerMirrors> describe(DescribeMirrorsRequest.Builder request) {
        return new AdminRequest<>(
                MirrorServiceGrpc.getDescribeMirrorsMethod(),
                request.build(),
                response -> MirrorMapper.fromWire(response));
    }
}
