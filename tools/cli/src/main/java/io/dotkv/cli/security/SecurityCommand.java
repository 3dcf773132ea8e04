package io.dotkv.cli.security;

import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.CallerGrants;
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
        void run(DotKv db) {
            issue(db, security -> security.enable(admin), "");
            console.say("Security is enabled, and " + admin + " is an admin.");
        }
    }

    @Command(
            name = "status",
            description = "Shows the protection, the certificate and the policy revision of each node.")
    static final class SecurityStatusCommand extends PolicyCommand {

        @Override
        void run(DotKv db) {
            SecurityReport report = new SecurityReport(db.admin().security().status());
            if (isJson()) {
                console.out().println(Json.of(report.json()));
            } else {
                report.table().printTo(console.out());
                report.warnings().forEach(console.out()::println);
            }
        }
    }

    @Command(name = "whoami", description = "Shows whom the credentials identify, with the roles.")
    static final class WhoAmICommand extends PolicyCommand {

        @Override
        void run(DotKv db) {
            CallerGrants caller = db.admin().security().ownGrants();
            show(
                    SecurityJson.of(caller),
                    new Table().row("CALLER", "ROLES").row(caller.name(), RoleArguments.text(caller.grants())));
        }
    }
}
