package io.dotkv.cli.security;

import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.Token;
import io.dotkv.proto.security.v1.User;
import io.dotkv.proto.security.v1.WhoAmIRequest;
import io.dotkv.proto.security.v1.WhoAmIResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dotkv security}. */
@Command(
        name = "security",
        description = "Enables security, and shows how the nodes are protected.",
        subcommands = {
            SecurityCommand.EnableCommand.class,
            SecurityCommand.SecurityStatusCommand.class,
            SecurityCommand.WhoAmICommand.class
        })
public final class SecurityCommand extends GroupCommand {

    @Command(
            name = "enable",
            description =
                    "Creates the first admin, prints its token, and closes the nodes that run with --certs and --insecure. Call it with the certificates of a node.")
    static final class EnableCommand extends PolicyCommand {
        @Option(
                names = "--admin",
                paramLabel = "USER",
                description = "The name of the admin. Default: ${DEFAULT-VALUE}.")
        private String admin = "admin";

        @Override
        void run(Client client) throws CallFailed {
            List<String> unready = SecurityReport.of(client).withoutCertificate();
            if (!unready.isEmpty()) {
                throw CallFailed.ofRefusal(
                        client.endpoints().getFirst(),
                        "NOT_READY",
                        "Nothing was changed: all nodes must answer and run with --certs, and these do not: "
                                + String.join(", ", unready) + ".");
            }
            createToken(
                    client,
                    Token.newBuilder().setUser(admin),
                    "",
                    Change.newBuilder().setCreateUser(admin),
                    Change.newBuilder()
                            .setGrant(User.newBuilder()
                                    .setName(admin)
                                    .addGrants(Grant.newBuilder().setRole(Role.ADMIN))),
                    Change.newBuilder().setEnable(true));
            console.say("Security is enabled, and " + admin + " is an admin.");
        }
    }

    @Command(
            name = "status",
            description = "Shows the protection, the certificate and the policy revision of each node.")
    static final class SecurityStatusCommand extends PolicyCommand {

        @Override
        void run(Client client) throws CallFailed {
            SecurityReport report = SecurityReport.of(client);
            if (isJson()) {
                console.out().println(Json.of((Object) report.json()));
            } else {
                report.table().printTo(console.out());
                report.warnings().forEach(console.out()::println);
            }
        }
    }

    @Command(name = "whoami", description = "Shows whom the credentials identify, with the roles.")
    static final class WhoAmICommand extends PolicyCommand {

        @Override
        void run(Client client) throws CallFailed {
            WhoAmIResponse caller =
                    client.read(SecurityServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
            show(
                    caller,
                    new Table()
                            .row("CALLER", "ROLES")
                            .row(caller.getCaller(), RoleArguments.text(caller.getGrantsList())));
        }
    }
}
