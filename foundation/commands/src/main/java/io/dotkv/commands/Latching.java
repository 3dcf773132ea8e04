package io.dotkv.commands;

/** What a verb does to which latch. */
public record Latching(Action action, Target target) {

    /** See the verbs of these names in {@link Verbs}. */
    public enum Action {
        HOLD,
        TRY_HOLD,
        RENEW,
        RELEASE
    }

    /** How the latch follows from the key of a command. */
    public enum Target {
        KEY,
        /** The latch of the key's group. */
        TAG,
        /** The same latch for all keys. */
        COMMON
    }

    /** Whether it can give its transaction a further latch. */
    public boolean takes() {
        return action == Action.HOLD || action == Action.TRY_HOLD;
    }

    /** The verb that does the same to the latch of its own key. Replicas get only these. */
    public Verb onKey() {
        return switch (action) {
            case HOLD -> Verbs.HOLD;
            case TRY_HOLD -> Verbs.TRY_HOLD;
            case RENEW -> Verbs.RENEW;
            case RELEASE -> Verbs.RELEASE;
        };
    }
}
