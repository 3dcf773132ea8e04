package io.dotkv.redis.connection;

import static io.dotkv.redis.connection.Subcommands.text;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.port.ClientProfile;
import io.dotkv.redis.port.RedisPort;
import io.dotkv.redis.pubsub.SubscriptionCounts;
import io.dotkv.redis.session.Alternatives;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.transaction.TransactionCommands;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code CLIENT}. A user can list and kill only its own connections to this node. An admin can do so for all. */
record ClientCommand(RedisPort port) {

    private static final int MAX_LABEL_BYTES = 1024;
    private static final int MAX_FILTER_WORDS = 256;

    Subcommands subcommands(Observation observation, SentinelCommand sentinel) {
        Subcommands all = new Subcommands("client");
        all.add("ID", 0, 0, (client, _) -> Reply.of(client.id()));
        all.add("INFO", 0, 0, (client, _) -> Reply.text(lineOf(client)));
        all.add("GETNAME", 0, 0, (client, _) -> nameOf(client.profile()));
        all.add("SETNAME <name>", 1, 1, (client, words) -> {
            client.profile().setName(label("Client names", words.getFirst()));
            return Reply.OK;
        });
        all.addLater("SETINFO (LIB-NAME|LIB-VER) <value>", 2, 2, (client, words) -> {
            setInfo(client, words);
            return sentinel.admit(client);
        });
        all.add("REPLY (ON|OFF|SKIP)", 1, 1, ClientCommand::reply);
        all.add("CAPA <capability> ...", 1, MAX_FILTER_WORDS, ClientCommand::capabilities);
        // These subcommands do nothing: a node never closes a connection to evict data, and never pauses one.
        all.add("NO-EVICT (ON|OFF)", 1, 1, (_, words) -> {
            var _ = isOn(words.getFirst());
            return Reply.OK;
        });
        all.add("UNPAUSE", 0, 0, (_, _) -> Reply.OK);
        all.add("NO-TOUCH OFF", 1, 1, (_, words) -> alwaysOff("no-touch", words.getFirst()));
        all.add("IMPORT-SOURCE OFF", 1, 1, (_, words) -> alwaysOff("import-source", words.getFirst()));
        all.addLater("LIST [<filter> <value>] ...", 0, MAX_FILTER_WORDS, this::list);
        all.addLater("KILL (<ip:port>|(<filter> <value>) ...)", 1, MAX_FILTER_WORDS, this::kill);
        all.addLater("UNBLOCK <id> [TIMEOUT|ERROR]", 1, 2, this::unblock);
        new TrackingCommands(this, observation).addTo(all);
        return all;
    }

    /** Returns a word as text, and refuses it unless it can appear in a line of {@code CLIENT LIST}. */
    static String label(String what, Bytes word) {
        String label = text(word);
        if (!label.chars().allMatch(each -> each >= '!' && each <= '~')) {
            throw new CommandException("ERR " + what + " cannot contain spaces, newlines or special characters.");
        }
        if (label.length() > MAX_LABEL_BYTES) {
            throw new CommandException("ERR " + what + " cannot be longer than " + MAX_LABEL_BYTES + " bytes.");
        }
        return label;
    }

    private static Reply nameOf(ClientProfile profile) {
        return profile.name().isEmpty() ? Reply.NIL : Reply.text(profile.name());
    }

    private static void setInfo(ClientConnection client, List<Bytes> words) {
        String option = Argument.shown(words.getFirst());
        switch (Argument.option(words.getFirst())) {
            case "lib-name" -> client.profile().setLibrary(label(option, words.get(1)));
            case "lib-ver" -> client.profile().setLibraryVersion(label(option, words.get(1)));
            default -> throw new CommandException("ERR Unrecognized option '" + option + "'");
        }
    }

    private static Reply capabilities(ClientConnection client, List<Bytes> words) {
        if (words.stream().map(Argument::option).anyMatch("redirect"::equals)) {
            client.profile().takeRedirects();
        }
        return Reply.OK;
    }

    private static Reply alwaysOff(String mode, Bytes word) {
        return isOn(word)
                ? new Reply.Failed(Alternatives.appendedTo("ERR " + mode + " cannot be switched on", "client|" + mode))
                : Reply.OK;
    }

    private static boolean isOn(Bytes word) {
        return switch (Argument.option(word)) {
            case "on" -> true;
            case "off" -> false;
            default -> throw CommandException.syntax();
        };
    }

    private static Reply reply(ClientConnection client, List<Bytes> words) {
        ClientProfile profile = client.profile();
        profile.dropReplies(
                switch (Argument.option(words.getFirst())) {
                    case "on" -> 0;
                    case "off" -> Long.MAX_VALUE;
                    case "skip" -> Math.max(profile.unwantedReplies(), 2);
                    default -> throw CommandException.syntax();
                });
        return Reply.OK;
    }

    private CompletionStage<Reply> list(ClientConnection caller, List<Bytes> words) {
        record Line(long id, String text) {}
        return each(caller, ClientFilter.of(caller, words, false), client -> new Line(client.id(), lineOf(client)))
                .thenApply(lines -> Reply.text(lines.stream()
                        .sorted(Comparator.comparingLong(Line::id))
                        .map(Line::text)
                        .collect(Collectors.joining())));
    }

    private CompletionStage<Reply> kill(ClientConnection caller, List<Bytes> words) {
        boolean isByAddress = words.size() == 1;
        Predicate<ClientConnection> filter = isByAddress
                ? ClientFilter.of(caller, List.of(Bytes.utf8("addr"), words.getFirst()), false)
                : ClientFilter.of(caller, words, true);
        return interfere(caller, filter, client -> {
                    if (client.id() == caller.id()) {
                        client.session().quit();
                    } else {
                        client.abort();
                    }
                    return true;
                })
                .thenApply(killed -> !isByAddress
                        ? Reply.of(killed.size())
                        : killed.isEmpty() ? new Reply.Failed("ERR No such client") : Reply.OK);
    }

    private CompletionStage<Reply> unblock(ClientConnection caller, List<Bytes> words) {
        long id = Argument.integer(words.getFirst());
        @Nullable
        Reply answer = switch (words.size() == 1 ? "timeout" : Argument.option(words.get(1))) {
            case "timeout" -> null;
            case "error" -> new Reply.Failed("UNBLOCKED client unblocked via CLIENT UNBLOCK");
            default -> throw new CommandException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        };
        return interfere(caller, client -> client.id() == id && client.session().isBlocked(), client -> {
                    client.session().unblock(answer);
                    return true;
                })
                .thenApply(unblocked -> Reply.of(unblocked.size()));
    }

    /**
     * Applies an action to the matching connections. An admin can affect the connections of other users, so its call is
     * audited. That is why the role {@code ADMIN} is requested although the caller is known to have it: the audit log
     * records the requests for that role.
     */
    private <T> CompletionStage<List<T>> interfere(
            ClientConnection caller, Predicate<ClientConnection> filter, Function<ClientConnection, T> action) {
        List<Access> needed = caller.login().isAdmin() ? List.of(Access.Role.ADMIN.anywhere()) : List.of();
        return caller.session().execute(new Operation.Authorize(needed)).thenCompose(result -> {
            if (result instanceof Result.Failed<?> failed) {
                return CompletableFuture.failedFuture(new CommandException(Errors.of(failed)));
            }
            return each(caller, filter, action);
        });
    }

    <T> CompletionStage<List<T>> each(
            ClientConnection caller, Predicate<ClientConnection> filter, Function<ClientConnection, T> action) {
        boolean isAdmin = caller.login().isAdmin();
        String user = caller.login().user();
        return port.survey(client -> Optional.of(client)
                .filter(_ -> isAdmin
                        || (!client.login().isStranger()
                                && client.login().user().equals(user)))
                .filter(filter)
                .map(action));
    }

    static boolean isYes(Bytes word) {
        return switch (Argument.option(word)) {
            case "yes" -> true;
            case "no" -> false;
            default -> throw CommandException.syntax();
        };
    }

    static String flagsOf(Session session) {
        String flags = (session.isSubscribed() ? "P" : "")
                + (session.queuedCommands() >= 0 ? "x" : "")
                + (session.isBlocked() ? "b" : "")
                + (session.isMonitor() ? "O" : "")
                + (session.reads() != null ? "t" : "");
        return flags.isEmpty() ? "N" : flags;
    }

    /** The connection's last command for {@code CLIENT LIST}, where a subcommand appears as {@code client|list}. */
    private static String commandOf(ClientProfile profile) {
        String subcommand = profile.lastCommand() + "|" + profile.lastArgument();
        return CommandDocs.has(subcommand) ? subcommand : profile.lastCommand();
    }

    private static String lineOf(ClientConnection client) {
        Session session = client.session();
        ClientProfile profile = client.profile();
        SubscriptionCounts subscribed = SubscriptionCounts.of(session);

        return "id=" + client.id() + " addr=" + client.login().peer() + " laddr=" + client.localAddress()
                + " name=" + profile.name() + " age=" + client.ageSeconds() + " idle=" + client.idleSeconds()
                + " flags=" + flagsOf(session) + " db=" + session.database()
                + " multi=" + session.queuedCommands() + " qbuf=" + session.backlogBytes()
                + " omem=" + client.unsentBytes() + " cmd=" + commandOf(profile) + " user="
                + client.login().user()
                + " resp=" + session.protocol() + " lib-name=" + profile.library()
                + " lib-ver=" + profile.libraryVersion() + " capa=" + profile.capabilities()
                + " sub=" + subscribed.channels() + " psub=" + subscribed.patterns() + " ssub="
                + subscribed.shardChannels()
                + " watch=" + TransactionCommands.watchedKeys(session) + "\n";
    }
}
