package io.dotkv.cli.security;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Table;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Revocation;
import io.dotkv.tls.RevocationList;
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
    void run(Client client) throws CallFailed {
        List<Revocation> all = new RevocationList(policy(client)).all();
        Table table = new Table().row("SERIAL", "ISSUER");
        for (Revocation each : all) {
            String any = each.getPresentedOnly() ? "(any; not for issuers that are only in ca.crt)" : "(any)";
            table.row(each.getSerial(), each.getIssuer().isEmpty() ? any : DisplayText.line(each.getIssuer()));
        }
        show(Policy.newBuilder().addAllRevocations(all), table);
    }
}
