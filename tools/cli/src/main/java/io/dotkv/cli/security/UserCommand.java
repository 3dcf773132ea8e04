package io.dotkv.cli.security;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.PolicyChange;
import io.dotkv.client.admin.security.SecurityPolicy;
import io.dotkv.client.admin.security.UserGrants;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv user}. */
@Command(
        name = "user",
        description = "Manages users. A user authenticates with a token, a certificate or a JWT.",
        subcommands = {
            UserCommand.CreateUserCommand.class,
            UserCommand.DeleteUserCommand.class,
            UserCommand.LimitUserCommand.class,
            UserCommand.ListUsersCommand.class
        })
public final class UserCommand extends GroupCommand {

    @Command(name = "create", description = "Adds a user without roles, unless it exists.")
    static final class CreateUserCommand extends PolicyCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
        private String user = "";

        @Override
        void run(DotKv db) {
            update(db, "User " + user + " exists.", PolicyChange.createUser(user));
        }
    }

    @Command(name = "delete", description = "Removes a user with its roles and tokens.")
    static final class DeleteUserCommand extends PolicyCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
        private String user = "";

        @Override
        void run(DotKv db) {
            update(db, "User " + user + " is deleted.", PolicyChange.deleteUser(user));
        }
    }

    @Command(name = "limit", description = "Sets both limits of a user, which hold at each node.")
    static final class LimitUserCommand extends PolicyCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
        private String user = "";

        @Option(
                names = "--requests-per-second",
                paramLabel = "COUNT",
                description = "Each key of a batch counts. Default: no limit.")
        private int requests;

        @Option(
                names = "--bytes-in-flight",
                paramLabel = "BYTES",
                description = "Of requests and answers. Default: an eighth of the network memory of the node.")
        private long bytes;

        @Override
        void run(DotKv db) {
            update(
                    db,
                    "The limits of user " + user + " are set.",
                    PolicyChange.setLimits(user, new SecurityPolicy.Limits(requests, bytes)));
        }
    }

    @Command(name = "list", description = "Lists the users with their roles and limits.")
    static final class ListUsersCommand extends PolicyCommand {

        @Override
        void run(DotKv db) {
            List<UserGrants> users = db.admin().security().grants();
            Table table = new Table().row("USER", "ROLES", "REQUESTS/S", "BYTES IN FLIGHT");
            for (UserGrants user : users) {
                SecurityPolicy.Limits limits = user.limits().orElse(SecurityPolicy.Limits.DEFAULT);
                table.row(
                        user.name(),
                        RoleArguments.text(user.grants()),
                        limits.requestsPerSecond() == 0 ? "-" : Integer.toString(limits.requestsPerSecond()),
                        limits.bytesInFlight() == 0 ? "default" : DisplayText.size(limits.bytesInFlight()));
            }
            show(SecurityJson.ofUsers(users), table);
        }
    }
}
