package io.dotkv.storage.api;

/**
 * The reason why a request was not executed. A refused request left nothing behind.
 *
 * @param reason the kind of refusal
 * @param placement the placement number of the replica that refused, 0 if it has none
 * @param detail the reason in words, with what was expected and what was found
 * @param cause what exactly has happened, where the reason covers several cases. Code branches on this, never on the
 *     words
 * @param neededBytes with {@link Cause#REPLY_TOO_LARGE}, the weight of the reply
 */
public record Refusal(Reason reason, long placement, String detail, Cause cause, long neededBytes) {

    public Refusal(Reason reason, long placement, String detail, Cause cause) {
        this(reason, placement, detail, cause, 0);
    }

    public Refusal(Reason reason, long placement, String detail) {
        this(reason, placement, detail, Cause.NONE);
    }

    public Refusal because(Cause known) {
        return new Refusal(reason, placement, detail, known);
    }

    /** The cases of a reason that callers tell apart. A node that does not know a cause acts on the reason alone. */
    public enum Cause {
        /** The reason says everything. */
        NONE,
        /** {@code OVERLOADED}: the memory or the disk of the storage is full. Waiting does not help. */
        STORAGE_FULL,
        /** {@code OVERLOADED}: the request needs a feature that another replica is not known to have. */
        PEER_NOT_UPGRADED,
        /** {@code OVERLOADED}: the index of a large collection is being counted. */
        INDEX_BEING_COUNTED,
        /** {@code CONDITION_FAILED}: an earlier attempt of the command was applied, and its reply is not known. */
        ALREADY_APPLIED,
        /** {@code NOT_VOTING}: the replica votes, but may lack elements of this large collection. */
        MAY_LACK_ELEMENTS,

        /** {@code NOT_VOTING}: a large collection has expired at the replica, which may have missed a later expiry. */
        MAY_LACK_EXPIRY,
        /** {@code CHANGE_IMPOSSIBLE}: the strict group holds as many receipts as it may. */
        TOO_MANY_REQUEST_IDS,
        /** {@code CHANGE_IMPOSSIBLE}: another write of the key has the same request id. */
        REQUEST_ID_REUSED,
        /** {@code STALE_PLACEMENT}: the batch or delta is of a replaced home. Sending it again does not help. */
        EPOCH_ENDED,
        /** {@code STALE_PLACEMENT}: the layout may be the same, but the home of commands recovers or hands over. */
        HOME_NOT_READY,
        /** The reply of a command would be larger than its call allows. */
        REPLY_TOO_LARGE
    }

    /** The kinds of refusal. */
    public enum Reason {
        /** The request was made under an older layout than the replica's. */
        STALE_PLACEMENT,
        /** This storage holds no replica of the partition. */
        NOT_A_REPLICA,
        /** Nobody has told this storage yet which node it is: it cannot assign dots. */
        NO_ACTOR,
        /** The replica may have lost acknowledged writes and has not caught up yet: it only takes deltas. */
        NOT_VOTING,
        /** A queue is full, or the {@link Cause} says what else the storage lacks at present. */
        OVERLOADED,
        /** The time for the request was over before it began, or before all of a pulled message was taken. */
        EXPIRED,
        /** The row cannot be read: it fails its checksum. */
        DAMAGED,
        /** The context names dots that this node never issued. */
        CONTEXT_FROM_NOWHERE,
        /** The key has as many concurrent values as it may have. */
        TOO_MANY_SIBLINGS,
        /** The present content of the key does not allow the change: a counter would overflow, or the key is full. */
        CHANGE_IMPOSSIBLE,
        /** The values of the key are not what the put expects, or a command was {@link Cause#ALREADY_APPLIED}. */
        CONDITION_FAILED,
        /** The engine cannot write: the disk is full or failing. */
        ENGINE_FAILED,
        /** The storage works for another node or another cluster, or its data is that of another. */
        WRONG_IDENTITY,
        /** The change holds an event of an actor that is retired, or being retired, and was not known here. */
        RETIRED,
        /** The storage keeps no writes for replicas on other nodes at present. */
        NOT_A_FALLBACK,
        /** The storage is stopping. */
        STOPPING,
        /** There is no connection to the storage: nothing was sent. */
        UNREACHABLE,
        /** The request breaks a rule of the interface, or the reason of the refusal is one that a newer version has. */
        NOT_UNDERSTOOD
    }
}
