package io.dotkv.commands;

import io.dotkv.kernel.Delta;
import org.jspecify.annotations.Nullable;

/**
 * What a command has done.
 *
 * @param copies how many replicas have confirmed its change; 0 if it made none
 * @param delta its change of an ordinary key; null if it made none, or if its caller needs none
 */
public record Executed(
        Reply reply, Effect effect, int copies, @Nullable Delta delta) {

    public Executed(Reply reply, Effect effect, int copies) {
        this(reply, effect, copies, null);
    }

    /** What became of the key. */
    public enum Effect {
        NONE,
        CHANGED,
        /** It held something before, and holds nothing now. */
        DELETED
    }

    /** About how much memory it holds, without its delta, which its replica shares. */
    public long weightBytes() {
        return Reply.weightBytes(reply);
    }

    public boolean hasDeleted() {
        return effect == Effect.DELETED;
    }
}
