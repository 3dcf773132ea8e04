package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Removal;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.RunCommands;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * The removals that a script has planned, and that are not carried out yet: at most one for each key. They follow the
 * script's other changes. So a fault can leave an element that the script moves in both keys, but not in none.
 *
 * <p>One thread at a time.
 */
final class PostponedRemovals {

    /** A script that keeps returning to such keys would otherwise wait for the disks in each round of its loop. */
    private static final int MAX_RETURNS = 64;

    private static final long FULL_BYTES = 1 << 20;

    private final LinkedHashMap<Key, Removal> byKey = new LinkedHashMap<>();
    private long bytes;
    private int returns;

    boolean hasRoom() {
        return returns < MAX_RETURNS && byKey.size() < RunCommands.MAX_COMMANDS && bytes < FULL_BYTES;
    }

    void add(Key key, Removal removal) {
        byKey.put(key, removal);
        bytes += removal.on(key).sizeBytes();
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    /** Whether this very removal is still postponed. A later one of the key can be equal to it. */
    @SuppressWarnings("ReferenceEquality")
    boolean has(Key key, Removal removal) {
        return byKey.get(key) == removal;
    }

    /** Takes out the removals that these commands must see, as the commands that carry them out. */
    List<Command> takeBefore(List<Command> commands) {
        List<Command> due = new ArrayList<>(0);
        for (Command command : commands) {
            Removal removal = byKey.get(command.key());
            if (removal != null && !removal.commutesWith(command)) {
                due.add(take(command.key()));
                returns++;
            }
        }
        return due;
    }

    List<Command> takeAll() {
        return List.copyOf(byKey.sequencedKeySet()).stream().map(this::take).toList();
    }

    private Command take(Key key) {
        Command command = Objects.requireNonNull(byKey.remove(key)).on(key);
        bytes -= command.sizeBytes();
        return command;
    }

    /** What a command on this key would have done if no removal were postponed. */
    Executed corrected(Key key, Executed executed) {
        Removal removal = byKey.get(key);
        return removal == null
                ? executed
                : new Executed(
                        removal.corrected(executed.reply()), executed.effect(), executed.copies(), executed.delta());
    }

    /** The script has acted on the plans, so it is acknowledged only if each removal has found all its elements. */
    static void requireDone(List<Command> removals, List<Reply> replies) {
        for (int at = 0; at < removals.size(); at++) {
            CommandException.unless(
                    Errors.orThrow(replies.get(at))
                            .equals(Reply.of(removals.get(at).arguments().size() - 1)),
                    Errors.UNKNOWN
                            + " The script was applied in part: an element that it has taken was gone at its end.");
        }
    }
}
