package io.dotkv.launcher.cli.security;

import io.dotkv.launcher.cli.format.Console;
import io.dotkv.launcher.cli.format.DisplayText;
import io.dotkv.launcher.cli.format.ExitCode;
import io.dotkv.launcher.cli.format.Table;
import io.dotkv.launcher.client.CallFailed;
import io.dotkv.launcher.client.Client;
import io.dotkv.launcher.policy.RevocationList;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Revocation;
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
    ListRevocationsCommand(Console console) {
        super(console);
    }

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
