package io.dotkv.cli.security;

import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.User;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv role}. */
@Command(
        name = "role",
        description = "Grants and revokes the roles of users.",
        subcommands = {
            RoleCommand.GrantRoleCommand.class,
            RoleCommand.RevokeRoleCommand.class,
            RoleCommand.ListRolesCommand.class
        })
public final class RoleCommand extends GroupCommand {

    @Command(name = "grant", description = "Gives a role to a user.")
    static final class GrantRoleCommand extends PolicyCommand {
        @Mixin
        private RoleArguments role = new RoleArguments();

        @Override
        void run(Client client) throws CallFailed {
            update(client, "The role is granted.", Change.newBuilder().setGrant(role.user()));
        }
    }

    @Command(name = "revoke", description = "Takes back a role, exactly as it was granted.")
    static final class RevokeRoleCommand extends PolicyCommand {
        @Mixin
        private RoleArguments role = new RoleArguments();

        @Override
        void run(Client client) throws CallFailed {
            update(client, "The role is revoked.", Change.newBuilder().setRevoke(role.user()));
        }
    }

    @Command(name = "list", description = "Lists who has which role.")
    static final class ListRolesCommand extends PolicyCommand {

        @Override
        void run(Client client) throws CallFailed {
            List<User> users = policy(client).getUsersList();
            Table table = new Table().row("USER", "ROLE");
            users.forEach(user -> user.getGrantsList()
                    .forEach(grant -> table.row(user.getName(), RoleArguments.text(List.of(grant)))));
            show(Policy.newBuilder().addAllUsers(users), table);
        }
    }
}
