package io.dotkv.redis.connection;

import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Glob;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.connection.CacheParameters.LimitChange;
import io.dotkv.redis.session.ConfigParameter;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** {@code CONFIG}. It knows only the parameters that have a meaning here. */
record ConfigCommand(List<ConfigParameter> parameters) {

    private static final int MAX_WORDS = 256;
    private static final int MAX_PATTERN_BYTES = 1_024;

    Subcommands subcommands() {
        Subcommands all = new Subcommands("config");
        all.add("GET <pattern> ...", 1, MAX_WORDS, (client, patterns) -> get(client.session(), patterns));
        all.addLater("SET <parameter> <value> ...", 2, MAX_WORDS, (client, words) -> set(client.session(), words));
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

    /** Sets all or none. It checks every value first, and begins with the cache, since only that change can fail. */
    private CompletionStage<Reply> set(Session session, List<Bytes> words) {
        List<ConfigParameter.Change> changes = changesOf(words);
        Optional<LimitChange> ofCache = changes.stream()
                .filter(LimitChange.class::isInstance)
                .map(LimitChange.class::cast)
                .reduce(LimitChange::and);
        CompletionStage<?> done = Subcommands.require(session, Access.Role.ADMIN);
        for (ConfigParameter.Change change : Stream.concat(
                        ofCache.stream(), changes.stream().filter(each -> !(each instanceof LimitChange)))
                .toList()) {
            done = done.thenCompose(_ -> change.apply(session));
        }
        return done.thenApply(_ -> Reply.OK);
    }

    private List<ConfigParameter.Change> changesOf(List<Bytes> words) {
        if (words.size() % 2 != 0) {
            throw CommandException.syntax();
        }
        Map<String, ConfigParameter.Change> changes = new LinkedHashMap<>();
        for (List<Bytes> pair : Lists.partition(words, 2)) {
            ConfigParameter parameter = named(pair.getFirst());
            if (changes.put(parameter.name(), parameter.parse(Subcommands.text(pair.getLast()))) != null) {
                throw ConfigParameter.refusal(parameter.name(), "duplicate parameter");
            }
        }
        return List.copyOf(changes.values());
    }

    private ConfigParameter named(Bytes name) {
        return parameters.stream()
                .filter(each -> each.name().equals(Argument.option(name)))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        "ERR Unknown option or number of arguments for CONFIG SET - '" + Argument.shown(name) + "'"));
    }
}
