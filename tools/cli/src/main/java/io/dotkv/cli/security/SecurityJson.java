package io.dotkv.cli.security;

import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.security.CallerInfo;
import io.dotkv.client.admin.security.CertificateId;
import io.dotkv.client.admin.security.RoleGrant;
import io.dotkv.client.admin.security.SecurityPolicy;
import io.dotkv.client.admin.security.SecurityStatus;
import java.util.List;
import java.util.Optional;

/** The answers of the security service as JSON, with the names and the order of the fields of their messages. */
final class SecurityJson {
    private SecurityJson() {}

    static Fields ofUsers(List<SecurityPolicy.User> users) {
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

    private static Fields of(SecurityPolicy.User user) {
        return new Fields()
                .with("name", user.name())
                .with("grants", of(user.grants()))
                .with(
                        "limits",
                        user.limits()
                                .map(limits -> new Fields()
                                        .with("requestsPerSecond", limits.requestsPerSecond())
                                        .with("bytesInFlight", limits.bytesInFlight())));
    }

    private static List<Fields> of(List<RoleGrant> grants) {
        return grants.stream()
                .map(grant -> new Fields()
                        .with("role", Fields.constant(grant.role(), "ROLE"))
                        .with("prefix", grant.prefix())
                        .with("databases", Optional.of(grant.databases()).filter(some -> !some.isEmpty())))
                .toList();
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

    static Fields of(CallerInfo caller) {
        return new Fields().with("caller", caller.name()).with("grants", of(caller.grants()));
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
