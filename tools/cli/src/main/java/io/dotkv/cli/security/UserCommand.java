package io.dotkv.cli.security;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Limits;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.User;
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
        void run(Client client) throws CallFailed {
            update(client, "User " + user + " exists.", Change.newBuilder().setCreateUser(user));
        }
    }

    @Command(name = "delete", description = "Removes a user with its roles and tokens.")
    static final class DeleteUserCommand extends PolicyCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
        private String user = "";

        @Override
        void run(Client client) throws CallFailed {
            update(client, "User " + user + " is deleted.", Change.newBuilder().setDeleteUser(user));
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
        void run(Client client) throws CallFailed {
            update(
                    client,
                    "The limits of user " + user + " are set.",
                    Change.newBuilder()
                            .setSetLimits(User.newBuilder()
                                    .setName(user)
                                    .setLimits(Limits.newBuilder()
                                            .setRequestsPerSecond(requests)
                                            .setBytesInFlight(bytes))));
        }
    }

    @Command(name = "list", description = "Lists the users with their roles and limits.")
    static final class ListUsersCommand extends PolicyCommand {

        @Override
        void run(Client client) throws CallFailed {
            List<User> users = policy(client).getUsersList();
            Table table = new Table().row("USER", "ROLES", "REQUESTS/S", "BYTES IN FLIGHT");
            for (User user : users) {
                Limits limits = user.getLimits();
                table.row(
                        user.getName(),
                        RoleArguments.text(user.getGrantsList()),
                        limits.getRequestsPerSecond() == 0 ? "-" : Integer.toString(limits.getRequestsPerSecond()),
                        limits.getBytesInFlight() == 0 ? "default" : DisplayText.size(limits.getBytesInFlight()));
            }
            show(Policy.newBuilder().addAllUsers(users), table);
        }
    }
}
