package io.dotkv.cli.security;

import io.dotkv.cli.format.Console;
import io.dotkv.cli.format.ExitCode;
import io.dotkv.client.CallFailed;
import io.dotkv.client.Client;
import io.dotkv.proto.security.v1.Change;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv cert unrevoke}. */
@Command(
        name = "unrevoke",
        description = "Takes a revocation back. Name the certificate as for dotkv cert revoke.",
        exitCodeList = {
            ExitCode.LINE_OK,
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE,
            ExitCode.LINE_UNKNOWN_OUTCOME,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
final class UnrevokeCertificateCommand extends PolicyCommand {
    @Mixin
    private CertificateArguments certificate = new CertificateArguments();

    UnrevokeCertificateCommand(Console console) {
        super(console);
    }

    @Override
    void run(Client client) throws CallFailed {
        update(
                client,
                "The revocation is taken back.",
                Change.newBuilder().setUnrevokeCertificate(certificate.id(client)));
    }
}
