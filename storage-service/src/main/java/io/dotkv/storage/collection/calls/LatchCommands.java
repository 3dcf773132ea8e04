package io.dotkv.storage.collection.calls;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.collection.Latches;
import org.jspecify.annotations.Nullable;

/** Runs the commands that take, renew and release latches. They read no row, so any thread may run them. */
final class LatchCommands {

    private LatchCommands() {}

    /**
     * Returns null if the command has to wait for its latch.
     *
     * @param shards how many the storage has
     * @throws NotServedException if too many latches are held
     */
    static @Nullable Reply run(Command command, long holder, Latches latches, Clock clock, int shards) {
        Key key = command.key();
        long nowNanos = clock.monotonicNanos();
        return switch (command.verb().latching().action()) {
            case HOLD -> latches.take(key, holder, nowNanos) == Latches.TAKEN ? null : Reply.of(clock.wallMillis());
            case TRY_HOLD -> latches.take(key, holder, nowNanos) == Latches.TAKEN ? Reply.NIL : Reply.of(shards);
            case RENEW -> Reply.of(latches.renew(key, holder, noteOf(command), nowNanos));
            case RELEASE -> {
                latches.release(key, holder);
                yield Reply.OK;
            }
        };
    }

    private static Bytes noteOf(Command renewal) {
        Bytes note = renewal.arguments().isEmpty()
                ? Bytes.EMPTY
                : renewal.arguments().getFirst();
        return note.length() > Verbs.MAX_NOTE_BYTES ? Bytes.EMPTY : note;
    }
}
