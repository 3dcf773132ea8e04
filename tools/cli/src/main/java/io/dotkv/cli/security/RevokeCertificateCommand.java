package io.dotkv.cli.security;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.security.v1.CertificateId;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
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
    void run(Client client) throws CallFailed {
        CertificateId id = certificate.id(client);
        SecurityReport report = SecurityReport.of(client);
        if (!force) {
            protectMembers(report, id);
        }
        boolean isOfAnyIssuer = id.getIssuer().isEmpty();
        update(
                client,
                isOfAnyIssuer
                        ? "Certificates of any issuer with this serial number are refused from now on."
                        : "The certificate " + id.getSerial() + " of " + id.getIssuer() + " is refused from now on.",
                UpdatePolicyRequest.newBuilder()
                        .setForce(force)
                        .addChanges(
                                isOfAnyIssuer
                                        ? Change.newBuilder().setRevokeCertificate(id.getSerial())
                                        : Change.newBuilder().setRevokeIssuedCertificate(id)));
        if (certificate.isIssuerTyped() && !report.knowsIssuer(id.getIssuer())) {
            console.say("No node has a certificate of this issuer. Compare its name with that of dotkv cert show.");
        }
    }

    private static void protectMembers(SecurityReport report, CertificateId id) {
        List<String> users = report.using(id);
        refuse(
                !users.isEmpty(),
                String.join(", ", users) + " would be cut off: their certificate or its issuer has this serial number. "
                        + (id.getIssuer().isEmpty()
                                ? "If you mean that of another issuer, use --file or --issuer. "
                                : "")
                        + "Renew their certificates first, or add --force");
        List<String> sharing = report.using(id.toBuilder().clearIssuer().build());
        refuse(
                !sharing.isEmpty() && !report.withoutChain().isEmpty(),
                String.join(", ", sharing) + " could be cut off: their chain has this serial number too, and "
                        + String.join(", ", report.withoutChain())
                        + " may compare serial numbers alone. Upgrade and start all nodes first, or add --force");
    }
}
