package io.dotkv.client.admin.security;

import com.google.common.base.Enums;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.security.v1.GetStatusResponse;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Limits;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Revocation;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.Token;
import io.dotkv.proto.security.v1.User;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Encodes and decodes the messages of the security service. */
final class PolicyMessages {
    private PolicyMessages() {}

    static SecurityPolicy decode(Policy policy) {
        return new SecurityPolicy(
                policy.getEnabled(),
                policy.getUsersList().stream().map(PolicyMessages::decode).toList(),
                policy.getTokensList().stream().map(PolicyMessages::decode).toList(),
                revocations(policy));
    }

    private static SecurityPolicy.User decode(User user) {
        UserGrants whole = grantsOf(user);
        return new SecurityPolicy.User(whole.name(), roleGrants(whole.grants()), whole.limits());
    }

    static List<RoleGrant> roleGrants(List<DatabaseGrant> grants) {
        return grants.stream().map(DatabaseGrant::toRoleGrant).toList();
    }

    static UserGrants grantsOf(User user) {
        Limits limits = user.getLimits();
        return new UserGrants(
                user.getName(),
                decode(user.getGrantsList()),
                user.hasLimits()
                        ? Optional.of(
                                new SecurityPolicy.Limits(limits.getRequestsPerSecond(), limits.getBytesInFlight()))
                        : Optional.empty());
    }

    static List<DatabaseGrant> decode(List<Grant> grants) {
        return grants.stream()
                .map(grant -> new DatabaseGrant(
                        Enums.getIfPresent(RoleGrant.Role.class, roleOf(grant).name())
                                .or(RoleGrant.Role.UNKNOWN),
                        grant.getPrefix(),
                        grant.getDatabasesList()))
                .toList();
    }

    private static Role roleOf(Grant grant) {
        return grant.getRole() == Role.ROLE_UNSPECIFIED ? grant.getRoleInDatabases() : grant.getRole();
    }

    private static SecurityPolicy.Token decode(Token token) {
        return new SecurityPolicy.Token(
                token.getSha256(),
                token.getUser(),
                token.hasExpiresAt() ? Optional.of(Times.instant(token.getExpiresAt())) : Optional.empty(),
                token.getUses(),
                List.copyOf(token.getUsedByList()));
    }

    /**
     * Those of one serial number stand together. A serial number without a record is of any issuer that presents it.
     */
    private static List<SecurityPolicy.Revocation> revocations(Policy policy) {
        Set<String> described =
                policy.getRevocationsList().stream().map(Revocation::getSerial).collect(Collectors.toSet());
        Stream<SecurityPolicy.Revocation> bare = policy.getRevokedCertificatesList().stream()
                .filter(serial -> !described.contains(serial))
                .map(serial -> new SecurityPolicy.Revocation(new CertificateId(serial, ""), true));
        Stream<SecurityPolicy.Revocation> recorded = policy.getRevocationsList().stream()
                .map(each -> new SecurityPolicy.Revocation(
                        new CertificateId(each.getSerial(), each.getIssuer()), each.getPresentedOnly()));
        return Stream.concat(bare, recorded)
                .collect(Collectors.groupingBy(
                        each -> each.certificate().serial(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    static SecurityStatus.Report decode(GetStatusResponse status) {
        return new SecurityStatus.Report(
                Enums.getIfPresent(
                                SecurityStatus.Protection.class,
                                status.getProtection().name())
                        .or(SecurityStatus.Protection.UNKNOWN),
                status.hasCertificateExpiresAt()
                        ? Optional.of(Times.instant(status.getCertificateExpiresAt()))
                        : Optional.empty(),
                status.getCertificateSerial(),
                status.getPolicyRevision(),
                status.getCertificateChainList().stream()
                        .map(id -> new CertificateId(id.getSerial(), id.getIssuer()))
                        .toList(),
                status.getJwtNamesAnyUser());
    }

    /** The node refuses a grant without a role. */
    static User encode(String user, DatabaseGrant grant) {
        return User.newBuilder()
                .setName(user)
                .addGrants(Grant.newBuilder()
                        .setRole(Enums.getIfPresent(Role.class, grant.role().name())
                                .or(Role.ROLE_UNSPECIFIED))
                        .setPrefix(grant.prefix())
                        .addAllDatabases(grant.databases()))
                .build();
    }

    static io.dotkv.proto.security.v1.CertificateId encode(CertificateId id) {
        return io.dotkv.proto.security.v1.CertificateId.newBuilder()
                .setSerial(id.serial())
                .setIssuer(id.issuer())
                .build();
    }
}
