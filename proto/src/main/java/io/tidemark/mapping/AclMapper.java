package io.tidemark.mapping;

import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import io.tidemark.wire.v1.AclEntry;
import io.tidemark.wire.v1.AlterAclsRequest;
import io.tidemark.wire.v1.DescribeAclsResponse;
import java.util.List;
import java.util.stream.Stream;

/** ACLs between values and messages; what is malformed throws {@link IllegalArgumentException}. */
public final class AclMapper {
    private static final String INCOMPLETE = "an ACL needs a permission, an operation and a resource";

    private AclMapper() {}

    /** The messages of entries. */
    public static List<AclEntry> toWire(List<Acl> acls) {
        return acls.stream().map(AclMapper::entry).toList();
    }

    private static AclEntry entry(Acl acl) {
        return AclEntry.newBuilder()
                .setPermission(AclEntry.Permission.valueOf("PERMISSION_" + acl.permission()))
                .setPrincipal(acl.principal())
                .setOperation(
                        AclEntry.Operation.valueOf("OPERATION_" + acl.access().operation()))
                .setResource(
                        AclEntry.Resource.valueOf("RESOURCE_" + acl.access().type()))
                .setName(acl.access().name())
                .setStrict(acl.strict())
                .setHost(acl.host().equals(Acl.ANY) ? "" : acl.host())
                .setLiteral(acl.literal())
                .setPrincipalType(acl.principalType().equals(Acl.USER) ? "" : acl.principalType())
                .build();
    }

    /** The description of a policy. */
    public static DescribeAclsResponse toWire(AclPolicy policy) {
        DescribeAclsResponse.Builder wire = DescribeAclsResponse.newBuilder()
                .setEnforced(policy.isEnforced())
                .setAllowEveryoneIfNoAclFound(policy.allowsEveryoneIfNoAclFound());
        for (Principal user : policy.superUsers()) {
            if (user.isSimple()) {
                wire.addSuperUsers(user.name());
            } else {
                wire.addExtendedSuperUsers(user.name());
            }
        }
        policy.acls().forEach(acl -> add(acl, wire));
        return wire.build();
    }

    private static void add(Acl acl, DescribeAclsResponse.Builder wire) {
        AclEntry entry = entry(acl);
        if (acl.needsFormat3() || acl.access().operation() == Access.Operation.IDEMPOTENT_WRITE) {
            wire.addExtendedAcls(entry);
        } else if (acl.access().operation().isOnSettings()) {
            wire.addConfigAcls(entry);
        } else if (acl.isOnGroup()) {
            wire.addGroupAcls(entry);
        } else if (acl.isOnTransactionalId()) {
            wire.addTransactionalIdAcls(entry);
        } else {
            wire.addAcls(entry);
        }
    }

    /** The request for a change. */
    public static AlterAclsRequest toWire(AclChange change, boolean validateOnly) {
        AlterAclsRequest.Builder request = AlterAclsRequest.newBuilder();
        for (Acl acl : change.create()) {
            // An older broker should deny more rather than nothing.
            if (acl.strict() && acl.permission() == Acl.Permission.ALLOW) {
                request.addCreateStrict(entry(acl));
            } else {
                request.addCreate(entry(acl));
            }
        }
        if (needsFormat3(change)) {
            request.addDelete(AclEntry.getDefaultInstance());
        }
        return request.addAllDelete(toWire(change.delete()))
                .setValidateOnly(validateOnly)
                .build();
    }

    private static boolean needsFormat3(AclChange change) {
        return Stream.concat(change.create().stream(), change.delete().stream()).anyMatch(Acl::needsFormat3);
    }

    /** The policy that is described. */
    public static AclPolicy policy(DescribeAclsResponse wire) {
        return new AclPolicy(
                wire.getEnforced(),
                Stream.concat(wire.getSuperUsersList().stream(), wire.getExtendedSuperUsersList().stream())
                        .map(Principal::new)
                        .toList(),
                acls(Stream.of(
                                wire.getAclsList(),
                                wire.getConfigAclsList(),
                                wire.getGroupAclsList(),
                                wire.getTransactionalIdAclsList(),
                                wire.getExtendedAclsList())
                        .flatMap(List::stream)
                        .toList()),
                wire.getAllowEveryoneIfNoAclFound());
    }

    /** The change that the request asks for. */
    public static AclChange change(AlterAclsRequest request) {
        List<AclEntry> create = Stream.concat(request.getCreateList().stream(), request.getCreateStrictList().stream())
                .toList();
        AclChange change = change(
                create,
                request.getDeleteList().stream()
                        .filter(entry -> !entry.equals(AclEntry.getDefaultInstance()))
                        .toList());
        if (change.delete().size() < request.getDeleteCount() && !needsFormat3(change)) {
            throw new IllegalArgumentException(INCOMPLETE);
        }
        return change;
    }

    /** The change that a request asks for, or that a response reports. */
    public static AclChange change(List<AclEntry> create, List<AclEntry> delete) {
        return new AclChange(acls(create), acls(delete));
    }

    private static List<Acl> acls(List<AclEntry> wire) {
        return wire.stream().map(AclMapper::acl).toList();
    }

    private static Acl acl(AclEntry wire) {
        if (wire.getPermissionValue() == 0 || wire.getOperationValue() == 0 || wire.getResourceValue() == 0) {
            throw new IllegalArgumentException(INCOMPLETE);
        }
        return new Acl(
                AdminMapper.constant(Acl.Permission.class, wire.getPermission()),
                wire.getPrincipal(),
                new Access(
                        AdminMapper.constant(Access.Operation.class, wire.getOperation()),
                        AdminMapper.constant(Access.ResourceType.class, wire.getResource()),
                        wire.getName()),
                wire.getStrict(),
                wire.getHost().isEmpty() ? Acl.ANY : wire.getHost(),
                wire.getLiteral(),
                wire.getPrincipalType().isEmpty() ? Acl.USER : wire.getPrincipalType());
    }
}
