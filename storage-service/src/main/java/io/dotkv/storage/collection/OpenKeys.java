package io.dotkv.storage.collection;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.storage.api.Execution;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain OpenKey open keys} of one batch or program at one replica. The first write of a key is staged, and
 * only the next one opens it. That first write holds the key and ends each {@code WATCH} of it, even if all further
 * edits cancel. And a key that is written once costs nothing extra.
 *
 * <p>On the thread of the replica's shard.
 */
public final class OpenKeys {
    /** The keys that have had a staged write since their version was last read. */
    private final Set<Key> staged = new HashSet<>();

    private final LinkedHashMap<Key, OpenKey> open = new LinkedHashMap<>();

    private final BooleanSupplier hasRoom;

    /** A command needs the rows of its key. It has changed nothing, and has to run again after the seal. */
    public static final class MustSealException extends RuntimeException {
        MustSealException() {
            super(null, null, false, false);
        }
    }

    /** @param hasRoom tells whether keys may open and grow */
    public OpenKeys(BooleanSupplier hasRoom) {
        this.hasRoom = hasRoom;
    }

    boolean hasRoom() {
        return hasRoom.getAsBoolean();
    }

    /** The keys that have to be sealed. */
    public List<Key> keys() {
        return List.copyOf(open.sequencedKeySet());
    }

    /** About how much memory a key holds while it is open. */
    public long weightOf(Key key) {
        OpenKey its = get(key);
        return its == null ? 0 : its.weightBytes();
    }

    @Nullable
    OpenKey get(Key key) {
        return open.get(key);
    }

    /**
     * Notes what a command has done. The version that {@code WATCH} has read must change with the next write, so that
     * write is staged.
     */
    void ran(Command command, Execution execution) {
        if (command.verb().equals(Verbs.VERSION)) {
            staged.remove(command.key());
        } else if (execution.delta() != null && execution.effect() != Executed.Effect.NONE) {
            staged.add(command.key());
        }
    }

    /**
     * Takes a command that has made its reply and its edit. Null if its key is not open, and the edit does not open it.
     *
     * @throws MustSealException if the key is open, and the edit has to be staged
     */
    @Nullable
    Execution take(Command command, Reply reply, StoredKey state, Edit edit, CommandRunner.Attempt attempt) {
        boolean changes = !(reply instanceof Reply.Failed) && !edit.isEmpty();
        OpenKey folded = changes ? fold(command.key(), state, edit, attempt) : null;
        if (folded != null) {
            return Execution.folded(reply, folded.kind() == null ? Executed.Effect.DELETED : Executed.Effect.CHANGED);
        } else if (get(command.key()) == null) {
            return null;
        } else if (changes || PendingPop.areDeletedBy(command, edit)) {
            throw new MustSealException();
        }
        return Execution.unchanged(reply);
    }

    /** Adds the edit of a command to its key, which it opens if needed. Null if the edit has to be staged. */
    private @Nullable OpenKey fold(Key key, StoredKey state, Edit edit, CommandRunner.Attempt attempt) {
        if (!staged.contains(key) || !NetEdit.mayFold(edit, attempt)) {
            return null;
        }
        EditPlanner.check(key, edit);
        Kind kind = Objects.requireNonNull(edit.kind());
        OpenKey its = get(key);
        if (its == null && OpenKey.suits(state, kind)) {
            its = new OpenKey(key, kind, state, attempt);
        }
        if (its == null || !its.fold(edit, attempt)) {
            return null;
        }
        open.put(key, its);
        return its;
    }

    void sealed(Key key) {
        open.remove(key);
    }
}
