package io.dotkv.redis.connection;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Glob;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** {@code CONFIG}. It knows only the parameters that have a meaning here. */
record ConfigCommand(List<ConfigParameter> parameters) {

    private static final int MAX_WORDS = 256;
    private static final int MAX_PATTERN_BYTES = 1_024;

    Subcommands subcommands() {
        Subcommands all = new Subcommands("config");
        all.add("GET <pattern> ...", 1, MAX_WORDS, (client, patterns) -> get(client.session(), patterns));
        all.addLater(
                "SET <parameter> <value>",
                2,
                2,
                (client, words) -> named(words.getFirst()).set(client.session(), Subcommands.text(words.getLast())));
        return all;
    }

    /** Whether a name in lower case matches a pattern in any case. */
    static boolean matches(Bytes pattern, String name) {
        CommandException.unless(
                pattern.length() <= MAX_PATTERN_BYTES, "ERR a pattern has at most " + MAX_PATTERN_BYTES + " bytes");
        return Glob.matches(Bytes.utf8(Subcommands.text(pattern).toLowerCase(Locale.ROOT)), Bytes.utf8(name));
    }

    private Reply get(Session session, List<Bytes> patterns) {
        Map<String, Reply> found = new TreeMap<>();
        parameters.stream()
                .filter(each -> patterns.stream().anyMatch(pattern -> matches(pattern, each.name())))
                .forEach(each -> found.put(each.name(), Reply.text(each.value(session))));
        return ConnectionCommands.mapOf(found);
    }

    private ConfigParameter named(Bytes name) {
        return parameters.stream()
                .filter(each -> each.name().equals(Argument.option(name)))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        "ERR Unknown option or number of arguments for CONFIG SET - '" + Argument.shown(name) + "'"));
    }
}
