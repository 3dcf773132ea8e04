package io.dotkv.redis.connection;

import static io.dotkv.redis.connection.Subcommands.integer;
import static io.dotkv.redis.connection.Subcommands.text;

import com.google.common.base.CharMatcher;
import com.google.common.net.InetAddresses;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.redis.port.ClientConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The filters of {@code CLIENT LIST} and {@code CLIENT KILL}. A connection has to pass all of them. */
final class ClientFilter {
    private static final String NO_ID = "ERR client-id should be greater than 0";
    private static final String NOT = "not-";

    /** All flags that a client of Valkey can have. */
    private static final String FLAGS = "AbBcdeEiIMNOPrRStTuUx";

    private ClientFilter() {}

    /** @param skipsCaller unless the words have {@code SKIPME} */
    static Predicate<ClientConnection> of(ClientConnection caller, List<Bytes> words, boolean skipsCaller) {
        List<Predicate<ClientConnection>> all = new ArrayList<>();
        Set<Long> wanted = new HashSet<>();
        Set<Long> unwanted = new HashSet<>();
        boolean skips = skipsCaller;
        for (int at = 0; at < words.size(); at += 2) {
            if (at + 1 == words.size()) {
                throw CommandException.syntax();
            }
            String option = Argument.option(words.get(at));
            Bytes value = words.get(at + 1);
            switch (option) {
                case "id", "not-id" -> {
                    Set<Long> ids = option.equals("id") ? wanted : unwanted;
                    ids.add(Argument.integer(value, 1, NO_ID));
                    while (at + 2 < words.size() && text(words.get(at + 2)).matches("\\d+")) {
                        ids.add(Argument.integer(words.get(++at + 1), 1, NO_ID));
                    }
                }
                case "skipme" -> skips = ClientCommand.isYes(value);
                case "maxage" -> all.add(atLeast(option, value, ClientConnection::ageSeconds));
                case "idle" -> all.add(atLeast(option, value, ClientConnection::idleSeconds));
                default ->
                    all.add(
                            option.startsWith(NOT)
                                    ? having(option.substring(NOT.length()), value)
                                            .negate()
                                    : having(option, value));
            }
        }
        if (skips) {
            unwanted.add(caller.id());
        }
        return client -> !unwanted.contains(client.id())
                && (wanted.isEmpty() || wanted.contains(client.id()))
                && all.stream().allMatch(filter -> filter.test(client));
    }

    private static Predicate<ClientConnection> atLeast(
            String option, Bytes word, ToLongFunction<ClientConnection> time) {
        long seconds = integer(word, "ERR " + option + " is not an integer or out of range");
        CommandException.unless(seconds > 0 || option.equals("maxage"), "ERR idle should be greater than 0");
        return client -> time.applyAsLong(client) >= seconds;
    }

    private static Predicate<ClientConnection> having(String option, Bytes word) {
        String value = text(word);
        return switch (option) {
            case "addr" -> client -> client.login().peer().equals(value);
            case "laddr" -> client -> client.localAddress().equals(value);
            case "ip" -> client -> isAt(client.login().peer(), value);
            case "user" -> client -> client.login().user().equals(value);
            case "name" -> client -> client.profile().name().equals(value);
            case "lib-name" -> client -> client.profile().library().equals(value);
            case "lib-ver" -> client -> client.profile().libraryVersion().equals(value);
            case "db" -> inDatabase(integer(word, "ERR DB is not an integer or out of range"));
            case "type" -> ofType(word);
            case "capa" ->
                withLetters(option, word, "r", client -> client.profile().capabilities());
            case "flags" -> withLetters(option, word, FLAGS, client -> ClientCommand.flagsOf(client.session()));
            default -> throw CommandException.syntax();
        };
    }

    /** An address of IPv6 has several spellings. */
    private static boolean isAt(String peer, String ip) {
        String host = peer.substring(0, Math.max(0, peer.lastIndexOf(':'))).replaceAll("[\\[\\]]|%.*", "");
        return InetAddresses.isInetAddress(ip)
                && InetAddresses.isInetAddress(host)
                && InetAddresses.forString(ip).equals(InetAddresses.forString(host));
    }

    private static Predicate<ClientConnection> inDatabase(long number) {
        CommandException.unless(
                number >= 0 && number < DatabaseKeys.COUNT,
                "ERR DB number should be between 0 and " + (DatabaseKeys.COUNT - 1));
        return client -> client.session().database() == number;
    }

    private static Predicate<ClientConnection> ofType(Bytes word) {
        return switch (Argument.option(word)) {
            case "normal" -> client -> !client.session().isSubscribed();
            case "pubsub" -> client -> client.session().isSubscribed();
            case "master", "primary", "replica", "slave" -> _ -> false;
            default -> throw new CommandException("ERR Unknown client type '" + Argument.shown(word) + "'");
        };
    }

    private static Predicate<ClientConnection> withLetters(
            String option, Bytes word, String known, Function<ClientConnection, String> letters) {
        String wanted = Argument.shown(word);
        CommandException.unless(
                CharMatcher.anyOf(known).matchesAllOf(wanted),
                "ERR Unknown " + option + " found in the provided filter: " + wanted);
        return client -> CharMatcher.anyOf(letters.apply(client)).matchesAllOf(wanted);
    }
}
