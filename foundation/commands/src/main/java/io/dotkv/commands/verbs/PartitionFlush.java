package io.dotkv.commands.verbs;

import io.dotkv.commands.Behavior;
import io.dotkv.commands.Command;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;

/**
 * The command by which a home lists and deletes the keys of a database in one partition. The key of the command names
 * that database and partition. The reply is one of three:
 *
 * <ul>
 *   <li>{@link #DONE};
 *   <li>the name of the last deleted key, {@linkplain #behind behind} which the flush has to go on;
 *   <li>{@link #DECLINED}.
 * </ul>
 */
public final class PartitionFlush {

    /** The partition has no further keys. */
    public static final Reply DONE = Reply.OK;

    /** The sender has to list the remaining keys itself. */
    public static final Reply DECLINED = Reply.NIL;

    /** A storage puts deletes in the place of this verb. Where it does not, the verb declines. */
    static final Verb VERB = Verb.writer(".flush", -2, Behavior.TRIMS, Verb.Events.NONE, (_, _) -> DECLINED);

    private static final Bytes BEHIND = Bytes.utf8("behind");

    private PartitionFlush() {}

    /** Begins at the first key of the partition to which a name belongs. */
    public static Command of(Bytes name) {
        return Command.of(VERB, new Key(name));
    }

    /** Begins behind a name. */
    public static Command behind(Bytes name) {
        return Command.of(VERB, new Key(name), BEHIND);
    }

    public static boolean is(KeyRequest request) {
        return request instanceof Command command && command.verb().equals(VERB);
    }

    public static boolean beginsBehindKey(KeyRequest flush) {
        return flush.argumentCount() > 0;
    }
}
