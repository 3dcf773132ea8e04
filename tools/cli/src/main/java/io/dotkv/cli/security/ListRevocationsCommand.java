package io.dotkv.cli.security;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Table;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.CertificateId;
import io.dotkv.client.admin.security.SecurityPolicy;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code dotkv cert revoked}. */
@Command(
        name = "revoked",
        description = "Lists the revoked certificates.",
        exitCodeList = {
            ExitCode.LINE_OK,
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
final class ListRevocationsCommand extends PolicyCommand {
    @Override
    void run(DotKv db) {
        List<SecurityPolicy.Revocation> all = db.admin().security().policy().revocations();
        Table table = new Table().row("SERIAL", "ISSUER");
        for (SecurityPolicy.Revocation each : all) {
            String any = each.isPresentedOnly() ? "(any; not for issuers that are only in ca.crt)" : "(any)";
            CertificateId id = each.certificate();
            table.row(id.serial(), id.issuer().isEmpty() ? any : DisplayText.line(id.issuer()));
        }
        show(SecurityJson.ofRevocations(all), table);
    }
}
