package io.dotkv.redis.session;

import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands of a node. A new table has all public verbs. The rest are added before the first session opens. */
public final class CommandTable {

    private static final int SLOTS = 2048;
    private static final int MAX_NAME_BYTES = 32;

    private final SortedMap<String, CommandSpec> byName = new TreeMap<>();
    private final SortedMap<String, StepEvents> events = new TreeMap<>();

    /** Open addressing by the bytes of a name, in upper or lower case, so that a lookup allocates no string. */
    private final @Nullable CommandSpec[] slots = new CommandSpec[SLOTS];

    public CommandTable() {
        Verbs.all().stream().filter(verb -> !verb.isInternal()).forEach(verb -> add(CommandSpec.of(verb)));
        // On a large collection, these commands remove elements in steps, by an internal verb that has no keyspace
        // notifications. So the steps use the notifications of the command itself.
        Stream.of("lrem", "zremrangebyscore", "zremrangebylex")
                .forEach(name -> events.put(name, StepEvents.of(Verbs.named(name))));
    }

    /** Adds a command. It replaces a verb of the same name. */
    public void add(CommandSpec command) {
        CommandSpec before = byName.put(command.name(), command);
        if (before != null && !(before.handler() instanceof Handler.OnKey)) {
            throw new IllegalArgumentException("two commands are named " + command.name());
        }
        slots[slotOf(Bytes.utf8(command.name()).array())] = command;
    }

    /** Adds a command whose keyspace notifications differ from those of the verbs that it runs as steps. */
    public void add(CommandSpec command, StepEvents ofSteps) {
        add(command);
        events.put(command.name(), ofSteps);
    }

    /** The keyspace notifications of a command, by its name in lower case. */
    public StepEvents eventsOf(String name) {
        return events.getOrDefault(name, StepEvents.OF_VERBS);
    }

    /** Finds a command by its name, in upper or lower case. Null if there is none. */
    public @Nullable CommandSpec find(Bytes name) {
        return name.length() > MAX_NAME_BYTES ? null : slots[slotOf(name.array())];
    }

    /** All commands, in the order of their names. */
    public List<CommandSpec> all() {
        return List.copyOf(byName.values());
    }

    private int slotOf(byte[] name) {
        int hash = 0;
        for (byte each : name) {
            hash = 31 * hash + lower(each);
        }
        for (int slot = hash & (SLOTS - 1); ; slot = (slot + 1) & (SLOTS - 1)) {
            CommandSpec there = slots[slot];
            if (there == null || isNamed(there.name(), name)) {
                return slot;
            }
        }
    }

    private static boolean isNamed(String known, byte[] name) {
        boolean isSame = known.length() == name.length;
        for (int at = 0; isSame && at < name.length; at++) {
            isSame = known.charAt(at) == lower(name[at]);
        }
        return isSame;
    }

    private static int lower(byte letter) {
        return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
    }
}
