package io.dotkv.commands;

/**
 * What a command has done.
 *
 * @param copies how many replicas have confirmed its change; 0 if it made none
 */
public record Executed(Reply reply, Effect effect, int copies) {

    /** What became of the key. */
    public enum Effect {
        NONE,
        CHANGED,
        /** It held something before, and holds nothing now. */
        DELETED
    }

    public boolean hasDeleted() {
        return effect == Effect.DELETED;
    }
}
