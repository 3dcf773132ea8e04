package io.dotkv.storage.api;

import io.dotkv.commands.Command;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;

/**
 * The commands that end a program with {@linkplain Requests.Execute.Mode#isUndoable undoable} writes. They name it by
 * the key and the first event of its first write.
 */
public final class ProgramCommands {
    /** Has a storage list the programs that no second replica is known to have. */
    public static final Command LIST_UNREPLICATED = Command.of(Verbs.UNREPLICATED, Key.of("programs"));

    private static final Bytes HOLD_BACK = Bytes.utf8("hold");

    private ProgramCommands() {}

    /**
     * @param writes how many the program has made
     * @param holdsBack whether the storage passes on no part of the program until it is {@link #replicated}
     */
    public static Command commit(Delta first, int writes, boolean holdsBack) {
        return Command.of(
                Verbs.COMMIT,
                first.key(),
                nameOf(first),
                Bytes.utf8(Integer.toString(writes)),
                holdsBack ? HOLD_BACK : Bytes.EMPTY);
    }

    public static boolean holdsBack(Command commit) {
        return commit.arguments().contains(HOLD_BACK);
    }

    /** Tells the storage that has committed a program that another replica has all of it. */
    public static Command replicated(Delta first) {
        return Command.of(Verbs.REPLICATED, first.key(), nameOf(first));
    }

    private static Bytes nameOf(Delta first) {
        ByteWriter dot = new ByteWriter(16);
        Encoding.writeDot(dot, first.events().getFirst());
        return Bytes.wrap(dot.toByteArray());
    }
}
