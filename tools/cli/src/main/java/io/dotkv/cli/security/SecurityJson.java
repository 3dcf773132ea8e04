package io.dotkv.cli.security;

import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.security.CallerGrants;
import io.dotkv.client.admin.security.CertificateId;
import io.dotkv.client.admin.security.DatabaseGrant;
import io.dotkv.client.admin.security.RoleGrant;
import io.dotkv.client.admin.security.SecurityPolicy;
import io.dotkv.client.admin.security.SecurityStatus;
import io.dotkv.client.admin.security.UserGrants;
import java.util.List;
import java.util.Optional;

/** The answers of the security service as JSON, with the names and the order of the fields of their messages. */
final class SecurityJson {
    private SecurityJson() {}

    static Fields ofUsers(List<UserGrants> users) {
        return policy().with("users", users.stream().map(SecurityJson::of).toList());
    }

    static Fields ofTokens(List<SecurityPolicy.Token> tokens) {
        return policy().with("tokens", tokens.stream().map(SecurityJson::of).toList());
    }

    static Fields ofRevocations(List<SecurityPolicy.Revocation> revocations) {
        return policy().with(
                        "revocations",
                        revocations.stream()
                                .map(each -> of(each.certificate()).with("presentedOnly", each.isPresentedOnly()))
                                .toList());
    }

    /** A list is shown as a policy that has nothing else. */
    private static Fields policy() {
        return new Fields()
                .with("enabled", false)
                .with("users", List.of())
                .with("tokens", List.of())
                .with("revokedCertificates", List.of())
                .with("revocations", List.of());
    }

    private static Fields of(UserGrants user) {
        return withGrants(new Fields().with("name", user.name()), user.grants())
                .with(
                        "limits",
                        user.limits()
                                .map(limits -> new Fields()
                                        .with("requestsPerSecond", limits.requestsPerSecond())
                                        .with("bytesInFlight", limits.bytesInFlight())));
    }

    /** A script that reads only {@code grants} must not take a role in some databases for one in all. */
    private static Fields withGrants(Fields owner, List<DatabaseGrant> grants) {
        List<Fields> plain = grants.stream()
                .map(DatabaseGrant::toRoleGrant)
                .map(grant -> of(grant.role(), grant.prefix()))
                .toList();
        List<Fields> restricted = grants.stream()
                .filter(DatabaseGrant::isRestricted)
                .map(grant -> of(grant.role(), grant.prefix()).with("databases", grant.databases()))
                .toList();
        return owner.with("grants", plain)
                .with("databaseGrants", Optional.of(restricted).filter(some -> !some.isEmpty()));
    }

    private static Fields of(RoleGrant.Role role, String prefix) {
        return new Fields().with("role", Fields.constant(role, "ROLE")).with("prefix", prefix);
    }

    private static Fields of(SecurityPolicy.Token token) {
        return new Fields()
                .with("sha256", token.id())
                .with("user", token.user())
                .with("expiresAt", token.expiresAt())
                .with("uses", token.uses())
                .with("usedBy", token.usedBy());
    }

    private static Fields of(CertificateId id) {
        return new Fields().with("serial", id.serial()).with("issuer", id.issuer());
    }

    static Fields of(CallerGrants caller) {
        return withGrants(new Fields().with("caller", caller.name()), caller.grants());
    }

    static Fields of(SecurityStatus.Report report) {
        return new Fields()
                .with("protection", Fields.constant(report.protection(), "PROTECTION"))
                .with("certificateExpiresAt", report.certificateExpiresAt())
                .with("certificateSerial", report.certificateSerial())
                .with("policyRevision", report.policyRevision())
                .with(
                        "certificateChain",
                        report.certificateChain().stream().map(SecurityJson::of).toList())
                .with("jwtNamesAnyUser", report.jwtNamesAnyUser());
    }
}
