package io.dotkv.cli.security;

import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.security.v1.Change;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv cert unrevoke}. */
@Command(name = "unrevoke", description = "Takes a revocation back. Name the certificate as for dotkv cert revoke.")
final class UnrevokeCertificateCommand extends PolicyCommand {
    @Mixin
    private CertificateArguments certificate = new CertificateArguments();

    @Override
    void run(Client client) throws CallFailed {
        update(
                client,
                "The revocation is taken back.",
                Change.newBuilder().setUnrevokeCertificate(certificate.id(client)));
    }
}
