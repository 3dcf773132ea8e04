package io.dotkv.client.admin.security;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a saved policy has, and that of a cluster lacks. Users stay messages, so that they keep what only a newer node
 * knows. Pure.
 */
final class PolicyDifference {
    /** A request has at most 1,000 changes, and the three of a user belong together. */
    private static final int CHANGES_AT_ONCE = 999;

    private final List<User> missing = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private final List<CertificateId> revocations;

    PolicyDifference(Policy saved, Policy present) {
        Map<String, User> users = Maps.uniqueIndex(present.getUsersList(), User::getName);
        for (User user : saved.getUsersList()) {
            User same = users.get(user.getName());
            if (same == null) {
                missing.add(user);
            } else if (!Set.copyOf(same.getGrantsList()).equals(Set.copyOf(user.getGrantsList()))
                    || !same.getLimits().equals(user.getLimits())) {
                kept.add(user.getName());
            }
        }
        Set<CertificateId> revoked = revokedIn(present).collect(Collectors.toSet());
        revocations =
                revokedIn(saved).filter(id -> !revoked.contains(id)).distinct().toList();
    }

    private static Stream<CertificateId> revokedIn(Policy policy) {
        return PolicyMessages.decode(policy).revocations().stream().map(SecurityPolicy.Revocation::certificate);
    }

    PolicyRestore summary() {
        return new PolicyRestore(missing.stream().map(User::getName).toList(), List.copyOf(kept), revocations);
    }

    /** Refuses if a revocation would cut off a member. */
    void protect(SecurityStatus members) {
        for (CertificateId id : revocations) {
            List<String> cutOff = members.cutOffBy(id);
            if (!cutOff.isEmpty()) {
                throw new RefusedException(
                        "the backup revokes the serial number " + id.serial() + ", which would cut off "
                                + String.join(", ", cutOff) + ".",
                        ErrorCode.FAILED_PRECONDITION,
                        "WOULD_CUT_OFF",
                        null);
            }
        }
    }

    /** The revocations come first: otherwise a revoked certificate would name a user again. */
    List<List<PolicyChange>> updates() {
        Stream<PolicyChange> creating = missing.stream()
                .flatMap(user -> Stream.of(
                        Change.newBuilder().setCreateUser(user.getName()),
                        Change.newBuilder().setGrant(user),
                        Change.newBuilder().setSetLimits(user.toBuilder().clearGrants())))
                .map(PolicyChange::of);
        return Stream.of(revocations.stream().map(PolicyChange::revokeCertificate), creating)
                .flatMap(changes -> Lists.partition(changes.toList(), CHANGES_AT_ONCE).stream())
                .toList();
    }
}
