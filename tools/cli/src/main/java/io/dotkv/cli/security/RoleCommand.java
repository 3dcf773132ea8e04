package io.dotkv.cli.security;

import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.PolicyChange;
import io.dotkv.client.admin.security.UserGrants;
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
        void run(DotKv db) {
            update(db, "The role is granted.", PolicyChange.grantInDatabases(role.user(), role.grant()));
        }
    }

    @Command(name = "revoke", description = "Takes back a role, exactly as it was granted.")
    static final class RevokeRoleCommand extends PolicyCommand {
        @Mixin
        private RoleArguments role = new RoleArguments();

        @Override
        void run(DotKv db) {
            update(db, "The role is revoked.", PolicyChange.revokeInDatabases(role.user(), role.grant()));
        }
    }

    @Command(name = "list", description = "Lists who has which role.")
    static final class ListRolesCommand extends PolicyCommand {

        @Override
        void run(DotKv db) {
            List<UserGrants> users = db.admin().security().grants();
            Table table = new Table().row("USER", "ROLE");
            users.forEach(user ->
                    user.grants().forEach(grant -> table.row(user.name(), RoleArguments.text(List.of(grant)))));
            show(SecurityJson.ofUsers(users), table);
        }
    }
}
