package io.dotkv.cli.backup;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.dotkv.cli.security.PolicyCommand;
import io.dotkv.cli.security.SecurityReport;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.security.v1.CertificateId;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Revocation;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
import io.dotkv.proto.security.v1.User;
import io.dotkv.tls.RevocationList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adds the users and revocations of a backup to the policy of a cluster. It never changes a user that exists, so it
 * cannot lock the caller out. The revocations come first: otherwise a revoked certificate would name a user again.
 *
 * @param missing the users that the cluster lacks
 * @param kept the names of those that have other roles or limits there
 * @param revocations those that it lacks
 */
public record UserRestore(List<User> missing, List<String> kept, List<CertificateId> revocations) {
    /** A request has at most 1,000 changes, and the three of a user belong together. */
    private static final int CHANGES_AT_ONCE = 999;

    /** Compares the saved policy with that of the cluster. Changes nothing, and fails if the restore would. */
    public static UserRestore plan(Client client, Policy saved) throws CallFailed, BackupException {
        Policy present = PolicyCommand.policy(client);
        Map<String, User> users = Maps.uniqueIndex(present.getUsersList(), User::getName);
        List<User> missing = new ArrayList<>();
        List<String> kept = new ArrayList<>();
        for (User user : saved.getUsersList()) {
            User same = users.get(user.getName());
            if (same == null) {
                missing.add(user);
            } else if (!Set.copyOf(same.getGrantsList()).equals(Set.copyOf(user.getGrantsList()))
                    || !same.getLimits().equals(user.getLimits())) {
                kept.add(user.getName());
            }
        }
        List<CertificateId> revocations = new ArrayList<>(revokedIn(saved));
        revocations.removeAll(Set.copyOf(revokedIn(present)));
        if (!revocations.isEmpty()) {
            protectMembers(SecurityReport.of(client), revocations);
        }
        if (!missing.isEmpty() || !revocations.isEmpty()) {
            // A node without certificates refuses also this.
            send(client, List.of());
        }
        return new UserRestore(missing, kept, revocations);
    }

    private static List<CertificateId> revokedIn(Policy policy) {
        return new RevocationList(policy)
                .all().stream().map(UserRestore::idOf).distinct().toList();
    }

    private static CertificateId idOf(Revocation revocation) {
        return CertificateId.newBuilder()
                .setSerial(revocation.getSerial())
                .setIssuer(revocation.getIssuer())
                .build();
    }

    private static void protectMembers(SecurityReport report, List<CertificateId> revocations) throws BackupException {
        for (CertificateId id : revocations) {
            // A node that tells no chain may compare serial numbers alone.
            List<String> members = report.using(
                    report.withoutChain().isEmpty()
                            ? id
                            : id.toBuilder().clearIssuer().build());
            if (!members.isEmpty()) {
                throw new BackupException("no user was restored: the backup revokes the serial number "
                        + id.getSerial() + ", which would cut off " + String.join(", ", members)
                        + ". Renew their certificates first, or restore without --users.");
            }
        }
    }

    /** Each user is added with all roles or not at all, so a new plan continues after a failure. */
    public void apply(Client client) throws CallFailed {
        Stream<Change.Builder> revoking = revocations.stream()
                .map(id -> id.getIssuer().isEmpty()
                        ? Change.newBuilder().setRevokeCertificate(id.getSerial())
                        : Change.newBuilder().setRevokeIssuedCertificate(id));
        Stream<Change.Builder> creating = missing.stream()
                .flatMap(user -> Stream.of(
                        Change.newBuilder().setCreateUser(user.getName()),
                        Change.newBuilder().setGrant(user),
                        Change.newBuilder().setSetLimits(user.toBuilder().clearGrants())));
        for (Stream<Change.Builder> changes : List.of(revoking, creating)) {
            for (List<Change> some :
                    Lists.partition(changes.map(Change.Builder::build).toList(), CHANGES_AT_ONCE)) {
                send(client, some);
            }
        }
    }

    private static void send(Client client, List<Change> changes) throws CallFailed {
        var _ = client.writeUntilKnown(
                SecurityServiceGrpc.getUpdatePolicyMethod(),
                UpdatePolicyRequest.newBuilder().addAllChanges(changes).build());
    }
}
