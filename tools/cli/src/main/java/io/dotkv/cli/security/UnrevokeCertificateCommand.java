package io.dotkv.cli.security;

import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.PolicyChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv cert unrevoke}. */
@Command(name = "unrevoke", description = "Takes a revocation back. Name the certificate as for dotkv cert revoke.")
final class UnrevokeCertificateCommand extends PolicyCommand {
    @Mixin
    private CertificateArguments certificate = new CertificateArguments();

    @Override
    void run(DotKv db) {
        update(db, "The revocation is taken back.", PolicyChange.unrevokeCertificate(certificate.id()));
    }
}
