package io.dotkv.replication.command;

import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.NodeId;
import io.dotkv.storage.api.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the replica that runs the next command of an operation. All coordinators choose the same replica while they
 * agree on who is reachable, and so commands on one key run one after the other. If coordinators disagree, only that
 * order is lost.
 *
 * <p>The route passes a replica over only if the replica is gone, does not answer heartbeats or cannot serve, never
 * because it is slow. One thread at a time.
 */
final class CommandRoute {

    /** What follows a call that did not succeed. */
    enum Next {
        /** The next call follows at once, to another replica or with other options. */
        AT_ONCE,
        AFTER_PAUSE,
        GIVE_UP
    }

    private final List<NodeId> passed = new ArrayList<>(0);
    private boolean acceptsLag;
    private @Nullable NodeId doubted;
    private int doubtful;
    private @Nullable NodeId knowsExpiry;

    /**
     * Whether the next command may run at a replica. The replica must not have been passed over. If the command may
     * already have run at another replica, it must also be safe to repeat.
     */
    boolean mayRunAt(NodeId node, BooleanSupplier isRepeatable) {
        return !passed.contains(node) && (doubtful == 0 || node.equals(doubted) || isRepeatable.getAsBoolean());
    }

    /** Whether a replica may run commands although it may lack elements of their keys. See {@link #exhausted}. */
    boolean acceptsLag() {
        return acceptsLag;
    }

    /** How many of the next commands may have run already, in a call whose answer was lost. */
    int doubtful() {
        return doubtful;
    }

    /** The only replica at which the next command may have run; null if there is none, or several. */
    @Nullable
    NodeId doubted() {
        return doubtful == 0 ? null : doubted;
    }

    /** Whether the next command may have run at another replica than this one. */
    boolean mayHaveRunBeside(NodeId node) {
        return doubtful > 0 && !node.equals(doubted);
    }

    /**
     * Whether this replica has been sent the expiry of the next command's key, as read from a quorum. That is needed
     * when a write would delete a large collection that has expired at the replica. The replica may have missed a write
     * that has extended the expiry, so it refuses the command until it has the expiry of the quorum.
     */
    boolean knowsExpiry(NodeId node) {
        return node.equals(knowsExpiry);
    }

    void expirySentTo(NodeId node) {
        knowsExpiry = node;
    }

    /** Notes that this number of commands have run. The next command may use every replica again. */
    void ran(int commands) {
        doubtful = Math.max(0, doubtful - commands);
        passed.clear();
        acceptsLag = false;
        knowsExpiry = null;
    }

    /**
     * All replicas were passed over. They are tried a second time at once, and may then run a command even if they lack
     * elements of its large collection. Each later round begins after a pause.
     */
    Next exhausted() {
        boolean isFirstRound = !acceptsLag && !passed.isEmpty();
        acceptsLag |= isFirstRound;
        passed.clear();
        return isFirstRound ? Next.AT_ONCE : Next.AFTER_PAUSE;
    }

    /** A call with these commands has got no answer. */
    Next lost(NodeId node, List<? extends KeyRequest> sent) {
        if (sent.stream().anyMatch(command -> command.writes())) {
            doubted = doubtful == 0 || node.equals(doubted) ? node : null;
            doubtful = Math.max(doubtful, sent.size());
        }
        return Next.AFTER_PAUSE;
    }

    Next refused(NodeId node, Refusal refusal) {
        return switch (refusal.reason()) {
            case OVERLOADED ->
                refusal.cause() == Refusal.Cause.STORAGE_FULL || refusal.cause() == Refusal.Cause.REPLY_TOO_LARGE
                        ? Next.GIVE_UP
                        : Next.AFTER_PAUSE;
            case STALE_PLACEMENT, UNREACHABLE -> Next.AFTER_PAUSE;
            case NOT_A_REPLICA,
                    NOT_A_FALLBACK,
                    NO_ACTOR,
                    NOT_VOTING,
                    DAMAGED,
                    ENGINE_FAILED,
                    WRONG_IDENTITY,
                    RETIRED,
                    STOPPING,
                    NOT_UNDERSTOOD -> {
                passed.add(node);
                yield Next.AT_ONCE;
            }
            case EXPIRED, CONTEXT_FROM_NOWHERE, TOO_MANY_SIBLINGS, CHANGE_IMPOSSIBLE, CONDITION_FAILED -> Next.GIVE_UP;
        };
    }
}
