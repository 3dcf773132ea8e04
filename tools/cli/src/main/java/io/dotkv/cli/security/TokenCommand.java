package io.dotkv.cli.security;

import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.PolicyChange;
import io.dotkv.client.admin.security.SecurityPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv token}. */
@Command(
        name = "token",
        description = "Manages bearer tokens. The cluster keeps only their hashes.",
        subcommands = {
            TokenCommand.CreateTokenCommand.class,
            TokenCommand.RevokeTokenCommand.class,
            TokenCommand.ListTokensCommand.class
        })
public final class TokenCommand extends GroupCommand {

    @Command(name = "create", description = "Prints a new token of a user. It cannot be shown again.")
    static final class CreateTokenCommand extends PolicyCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
        private String user = "";

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "How long it is valid: 12h, 90d. Default: until it is revoked.")
        private @Nullable Duration ttl;

        @Override
        void run(DotKv db) {
            issue(db, security -> ttl == null ? security.createToken(user) : security.createToken(user, ttl), "");
        }
    }

    @Command(name = "revoke", description = "Revokes a token or a join token.")
    static final class RevokeTokenCommand extends PolicyCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The id that dotkv token list shows.")
        private String id = "";

        @Override
        void run(DotKv db) {
            update(db, "The token is revoked.", valid(() -> PolicyChange.revokeToken(id)));
        }
    }

    @Command(name = "list", description = "Lists the tokens and join tokens, without their secrets.")
    static final class ListTokensCommand extends PolicyCommand {

        @Override
        void run(DotKv db) {
            List<SecurityPolicy.Token> tokens = db.admin().security().policy().tokens();
            Table table = new Table().row("ID", "USER", "EXPIRES");
            tokens.forEach(token -> table.row(
                    token.id(),
                    token.uses() == 0
                            ? token.user()
                            : "(join: " + token.usedBy().size() + " of " + token.uses() + " used)",
                    token.expiresAt().map(Instant::toString).orElse("never")));
            show(SecurityJson.ofTokens(tokens), table);
        }
    }
}
