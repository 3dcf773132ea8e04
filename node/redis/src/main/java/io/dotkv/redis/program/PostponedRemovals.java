package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Removal;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.RunCommands;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * The removals of elements, as by {@code LPOP}, whose replies a script has got but that are not carried out yet: at
 * most one for each key. They are carried out after the script's other changes. So if the script moves an element, a
 * fault can leave it in both keys, but cannot lose it.
 */
final class PostponedRemovals {

    /**
     * The most removals that are carried out early, because a later command on their key depends on them. After that,
     * no further removals are postponed. An early removal may have to commit the script's earlier changes first, so
     * that it cannot survive a fault without them. A loop in a script would otherwise wait for the disks in each round.
     */
    private static final int MAX_RETURNS = 64;

    private static final long FULL_BYTES = 1 << 20;

    private final LinkedHashMap<Key, Removal> byKey = new LinkedHashMap<>();

    /** The removals last taken out of {@link #byKey} to be carried out. Their replies gather in {@link #replies}. */
    private List<Command> taken = List.of();

    private final List<Reply> replies = new ArrayList<>();
    private long bytes;
    private int returns;

    boolean hasRoom() {
        return returns < MAX_RETURNS && byKey.size() < RunCommands.MAX_COMMANDS && bytes < FULL_BYTES;
    }

    void add(Key key, Removal removal) {
        byKey.put(key, removal);
        bytes += removal.on(key).sizeBytes();
    }

    /** Takes out the removals that must be carried out before these commands. {@link #due} then returns them. */
    List<Command> takeBefore(List<Command> commands) {
        taken = byKey.isEmpty() ? List.of() : new ArrayList<>();
        for (Command command : commands) {
            Removal removal = byKey.get(command.key());
            if (removal != null && !removal.commutesWith(command)) {
                taken.add(take(command.key()));
                returns++;
            }
        }
        return taken;
    }

    List<Command> takeAll() {
        taken = new ArrayList<>();
        while (!byKey.isEmpty()) {
            taken.add(take(byKey.firstEntry().getKey()));
        }
        return taken;
    }

    private Command take(Key key) {
        Command command = Objects.requireNonNull(byKey.remove(key)).on(key);
        bytes -= command.sizeBytes();
        return command;
    }

    /** The commands that carry out the removals that were taken out, without those that have ended. */
    List<Command> due() {
        return taken.subList(replies.size(), taken.size());
    }

    /**
     * Takes the results of the first commands of {@link #due}, and returns whether none is left. The script has already
     * been told which elements it removes, so it succeeds only if each removal has found all of them.
     *
     * @throws CommandException if a removal has failed, or has missed an element
     */
    boolean carriedOut(List<Executed> results) {
        results.forEach(each -> replies.add(each.reply()));
        if (replies.size() < taken.size()) {
            return false;
        }
        for (int at = 0; at < taken.size(); at++) {
            if (replies.get(at) instanceof Reply.Failed error) {
                throw new CommandException(error);
            }
            CommandException.unless(
                    replies.get(at).equals(Reply.of(taken.get(at).arguments().size() - 1)),
                    Reply.Failed.unknown(
                            "The script was applied in part: an element that it has taken was gone at its end."));
        }
        replies.clear();
        return true;
    }

    /**
     * Adjusts the results of commands to what they would be if the postponed removals had been carried out. There may
     * be fewer results than commands.
     */
    List<Executed> corrected(List<Command> commands, List<Executed> results) {
        if (byKey.isEmpty()) {
            return results;
        }
        List<Executed> seen = new ArrayList<>(results.size());
        for (Executed each : results) {
            Removal removal = byKey.get(commands.get(seen.size()).key());
            seen.add(
                    removal == null
                            ? each
                            : new Executed(
                                    removal.corrected(each.reply()), each.effect(), each.copies(), each.delta()));
        }
        return seen;
    }
}
