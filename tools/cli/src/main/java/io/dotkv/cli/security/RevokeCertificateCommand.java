package io.dotkv.cli.security;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.CertificateId;
import io.dotkv.client.admin.security.PolicyChange;
import io.dotkv.client.admin.security.SecurityStatus;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv cert revoke}. */
@Command(
        name = "revoke",
        description = "Makes all nodes refuse the certificate of a node, a user or an intermediate issuer.")
final class RevokeCertificateCommand extends PolicyCommand {
    @Mixin
    private CertificateArguments certificate = new CertificateArguments();

    @Option(names = "--force", description = "Also if a member uses it, which is then cut off.")
    private boolean force;

    @Override
    void run(DotKv db) {
        CertificateId id = certificate.id();
        SecurityStatus status = db.admin().security().status();
        if (!force) {
            protectMembers(status, id);
        }
        update(
                db,
                id.issuer().isEmpty()
                        ? "Certificates of any issuer with this serial number are refused from now on."
                        : "The certificate " + id.serial() + " of " + id.issuer() + " is refused from now on.",
                force ? PolicyChange.forceRevokeCertificate(id) : PolicyChange.revokeCertificate(id));
        if (certificate.isIssuerTyped()
                && status.answers().values().stream()
                        .flatMap(report -> report.certificateChain().stream())
                        .noneMatch(used -> used.hasIssuer(id.issuer()))) {
            console.say("No node has a certificate of this issuer. Compare its name with that of dotkv cert show.");
        }
    }

    private static void protectMembers(SecurityStatus status, CertificateId id) {
        List<String> users = status.where(report -> report.uses(id));
        refuse(
                !users.isEmpty(),
                String.join(", ", users) + " would be cut off: their certificate or its issuer has this serial number. "
                        + (id.issuer().isEmpty() ? "If you mean that of another issuer, use --file or --issuer. " : "")
                        + "Renew their certificates first, or add --force");
        List<String> sharing = status.cutOffBy(id);
        refuse(
                !sharing.isEmpty(),
                String.join(", ", sharing) + " could be cut off: their chain has this serial number too, and "
                        + String.join(", ", status.whereNot(SecurityStatus.Report::hasChain))
                        + " may compare serial numbers alone. Upgrade and start all nodes first, or add --force");
    }
}
