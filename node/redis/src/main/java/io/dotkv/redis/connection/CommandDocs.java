package io.dotkv.redis.connection;

import com.google.common.base.Suppliers;
import com.google.common.io.Resources;
import io.dotkv.commands.Reply;
import io.dotkv.redis.session.CommandSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The groups, the syntax and the summaries of the commands, from the resource {@code commands.txt}. Any thread. */
public final class CommandDocs {
    private static final Supplier<CommandDocs> READ = Suppliers.memoize(CommandDocs::new);
    private static final Pattern COMMAND = Pattern.compile("([a-z_|-]+) ?(.*?): (.*)");
    private static final Pattern SHORTHAND = Pattern.compile("<[A-Z]+>");

    /** The categories of Redis that are named unlike their groups. */
    private static final Map<String, String> CATEGORIES =
            Map.of("generic", "keyspace", "sorted-set", "sortedset", "transactions", "transaction");

    /** The name of a subcommand is like {@code client|id}. */
    private final NavigableMap<String, Entry> byName = new TreeMap<>();

    private record Entry(String group, String syntax, String summary) {}

    private CommandDocs() {
        Map<String, String> shorthands = new HashMap<>();
        String group = "";
        for (String line : lines()) {
            Matcher command = COMMAND.matcher(line);
            if (line.startsWith("<")) {
                String[] sides = line.split(" = ", 2);
                shorthands.put(sides[0], sides[1]);
            } else if (line.startsWith("[")) {
                group = line.substring(1, line.length() - 1);
            } else if (command.matches()) {
                String syntax = SHORTHAND
                        .matcher(command.group(2))
                        .replaceAll(name -> Objects.requireNonNull(shorthands.get(name.group())));
                byName.put(command.group(1), new Entry(group, syntax, command.group(3)));
            }
        }
    }

    /** Reads them at the first call, since most nodes are never asked. */
    static CommandDocs get() {
        return READ.get();
    }

    /** Whether the port has a command or subcommand, named in lower case, such as {@code client|id}. */
    public static boolean has(String name) {
        return get().byName.containsKey(name);
    }

    /** Whether the second word of this command is a subcommand. */
    public static boolean hasSubcommands(String name) {
        return !get().byName.subMap(name + "|", name + "|~").isEmpty();
    }

    private static List<String> lines() {
        try {
            return Resources.readLines(
                    Resources.getResource(CommandDocs.class, "commands.txt"), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The reply of {@code COMMAND DOCS} for names in lower case. It leaves out those that are unknown. */
    Reply describe(Stream<String> names) {
        Map<String, Reply> found = new LinkedHashMap<>();
        names.filter(byName::containsKey).forEach(name -> found.computeIfAbsent(name, this::describe));
        return ConnectionCommands.mapOf(found);
    }

    private Reply describe(String name) {
        Entry entry = Objects.requireNonNull(byName.get(name));
        Map<String, Reply> fields = new LinkedHashMap<>();
        fields.put("summary", Reply.text(entry.summary));
        fields.put("group", Reply.text(entry.group));
        if (!entry.syntax.isEmpty()) {
            fields.put("arguments", CommandSyntax.argumentsOf(entry.syntax));
        }
        Set<String> subcommands =
                byName.subMap(name + "|", true, name + "|~", false).keySet();
        if (!subcommands.isEmpty()) {
            fields.put("subcommands", describe(subcommands.stream()));
        }
        return ConnectionCommands.mapOf(fields);
    }

    /** What {@code ACL CAT} files a command under: its group, and whether it reads, writes or blocks. */
    Stream<String> categoriesOf(CommandSpec command) {
        Stream<String> ofGroup = Optional.ofNullable(byName.get(command.name())).stream()
                .map(entry -> CATEGORIES.getOrDefault(entry.group, entry.group));
        Stream<String> ofFlags = Stream.of(
                        command.has(CommandSpec.Flag.READONLY) ? "read" : "",
                        command.has(CommandSpec.Flag.WRITE) ? "write" : "",
                        command.has(CommandSpec.Flag.BLOCKING) ? "blocking" : "")
                .filter(category -> !category.isEmpty());
        return Stream.concat(ofGroup, ofFlags);
    }
}
