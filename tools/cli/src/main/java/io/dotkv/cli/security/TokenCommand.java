package io.dotkv.cli.security;

import com.google.protobuf.util.Timestamps;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Token;
import java.time.Duration;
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
        void run(Client client) throws CallFailed {
            Token.Builder token = Token.newBuilder().setUser(user);
            if (ttl != null) {
                token.setExpiresAt(after(ttl));
            }
            createToken(client, token, "");
        }
    }

    @Command(name = "revoke", description = "Revokes a token or a join token.")
    static final class RevokeTokenCommand extends PolicyCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The id that dotkv token list shows.")
        private String id = "";

        @Override
        void run(Client client) throws CallFailed {
            if (id.contains(".")) {
                // It is a secret, so it is not sent.
                throw CallFailed.ofRefusal(
                        client.endpoints().getFirst(),
                        "INVALID_CHANGE",
                        "Nothing was changed: that is no id of dotkv token list. A JWT cannot be revoked: revoke the roles of its user, or remove the key of its issuer.");
            }
            update(client, "The token is revoked.", Change.newBuilder().setRevokeToken(id));
        }
    }

    @Command(name = "list", description = "Lists the tokens and join tokens, without their secrets.")
    static final class ListTokensCommand extends PolicyCommand {

        @Override
        void run(Client client) throws CallFailed {
            List<Token> tokens = policy(client).getTokensList();
            Table table = new Table().row("ID", "USER", "EXPIRES");
            tokens.forEach(token -> table.row(
                    token.getSha256(),
                    token.getUses() == 0
                            ? token.getUser()
                            : "(join: " + token.getUsedByCount() + " of " + token.getUses() + " used)",
                    token.hasExpiresAt() ? Timestamps.toString(token.getExpiresAt()) : "never"));
            show(Policy.newBuilder().addAllTokens(tokens), table);
        }
    }
}
