package io.dotkv.replication.api;

import io.dotkv.cluster.api.ClusterMessages;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The reason why an operation failed.
 *
 * @param message full sentences that say what happened, to which key or node, what was done, and what to do now
 * @param detail further facts for a client program
 */
public record Failure(Reason reason, String message, Detail detail) {

    /** The failure of an operation that has ended with an unexpected exception. */
    public static final Failure INTERNAL = new Failure(
            Reason.INTERNAL,
            "Internal error of this node; the outcome of the operation is unknown. See the node's log.");

    public Failure(Reason reason, String message) {
        this(reason, message, None.NONE);
    }

    public Failure with(Detail other) {
        return new Failure(reason, message, other);
    }

    /** The name of the reason that clients see. */
    public String name() {
        return detail instanceof Denial denial ? denial.name() : reason.name();
    }

    public Code code() {
        return switch (reason) {
            case INVALID_REQUEST, MALFORMED_TOKEN, MISPLACED_TOKEN, REQUEST_ID_REUSED -> Code.INVALID_ARGUMENT;
            case FOREIGN_TOKEN,
                    CONTEXT_FROM_NOWHERE,
                    TOO_MANY_SIBLINGS,
                    CHANGE_IMPOSSIBLE,
                    CONDITION_FAILED,
                    LEASE_NOT_FOUND,
                    NO_HISTORY,
                    UNKNOWN_TYPE,
                    WRONG_KIND,
                    NO_CLUSTER,
                    UPGRADE_UNFINISHED,
                    LEVEL_IMPOSSIBLE,
                    ANSWER_TOO_LARGE,
                    NOT_TEXT -> Code.FAILED_PRECONDITION;
            case TOO_FEW_REPLICAS, REFUSED_BY_REPLICAS, STOPPING, LAYOUT_CHANGED -> Code.UNAVAILABLE;
            case FOREIGN_GROUP, DENIED -> detail instanceof Denial denial ? denial.code() : Code.PERMISSION_DENIED;
            case OVERLOADED -> Code.RESOURCE_EXHAUSTED;
            case DEADLINE -> Code.DEADLINE_EXCEEDED;
            case LEVEL_LOST -> Code.ABORTED;
            case INTERNAL -> Code.INTERNAL;
        };
    }

    /** The pause before a retry; 0 if a retry would not help, or would need a longer deadline instead of a pause. */
    public long retryMillis() {
        if (detail instanceof Denial denial) {
            return denial.retryMillis();
        }
        if (reason == Reason.LAYOUT_CHANGED || reason == Reason.OVERLOADED) {
            return 200;
        }
        return code() == Code.UNAVAILABLE || code() == Code.ABORTED ? 1000 : 0;
    }

    /**
     * The classes of failures, as logs and traces show them. Each protocol maps them to its own error codes. The names
     * are those of gRPC.
     */
    public enum Code {
        INVALID_ARGUMENT,
        FAILED_PRECONDITION,
        UNAUTHENTICATED,
        PERMISSION_DENIED,
        RESOURCE_EXHAUSTED,
        UNAVAILABLE,
        DEADLINE_EXCEEDED,
        ABORTED,
        INTERNAL
    }

    public sealed interface Detail {}

    public enum None implements Detail {
        NONE
    }

    /**
     * How far a write has come.
     *
     * @param required how many acknowledgements the level asked for
     * @param acknowledgedBy the nodes that are known to have stored the write durably
     * @param dot the write's event, if one is known to have been assigned
     */
    public record Progress(int required, List<NodeId> acknowledgedBy, Optional<Dot> dot) implements Detail {}

    /**
     * The values of a key whose condition has failed; empty if they could not be read, or if they are too large to be
     * included in the answer to a batch of writes.
     */
    public record Current(Optional<PlainValues> values) implements Detail {}

    /** A strict key, or the keys with its hash tag, has no room for the receipt of another request id. */
    public record TooManyIds() implements Detail {}

    /** A command can be sent again when so many bytes are reserved for its reply. */
    public record NeedsRoom(long bytes) implements Detail {}

    public record Violations(List<Violation> fields) implements Detail {}

    public record Violation(String field, String description) {}

    /** Why access control has refused an operation, such as {@code ROLE_MISSING}. */
    public record Denial(Code code, String name, long retryMillis) implements Detail {}

    /** The kinds of failure. Their names are part of the API: they never change. */
    public enum Reason {
        /** The request itself is malformed. */
        INVALID_REQUEST,
        /** A context or page token is truncated, altered, or no token at all. */
        MALFORMED_TOKEN,
        /** A context or page token of another cluster. */
        FOREIGN_TOKEN,
        /** A context of a key in another partition, or a page token of another scan. */
        MISPLACED_TOKEN,
        /** Another write of the key has the same request id. */
        REQUEST_ID_REUSED,
        /** The context names writes that their node never made. That node has lost data, or the context is forged. */
        CONTEXT_FROM_NOWHERE,
        /** The key has as many concurrent values as it may have. */
        TOO_MANY_SIBLINGS,
        /** The content of the key does not allow the change: a counter would overflow, or the key is full. */
        CHANGE_IMPOSSIBLE,
        /** The values of the key are not what the put expects. */
        CONDITION_FAILED,
        /** The lease has expired, was revoked, or was never granted. */
        LEASE_NOT_FOUND,
        /** The history of the key is not kept, or not for so long. */
        NO_HISTORY,
        /** The consumer group belongs to another user. */
        FOREIGN_GROUP,
        /** The key holds data of a type that this version does not know. */
        UNKNOWN_TYPE,
        /** The key holds another type of data than the request expects. */
        WRONG_KIND,
        /** No cluster has formed yet. */
        NO_CLUSTER,
        /** Some node of the cluster runs a release that does not know the command or its kind of data. */
        UPGRADE_UNFINISHED,
        /** The level asks for more replicas than the partition has. */
        LEVEL_IMPOSSIBLE,
        /** A value or key was asked for as text, but is not text. */
        NOT_TEXT,
        /** The answer is larger than the client accepts. */
        ANSWER_TOO_LARGE,
        /** Too few replicas are reachable, or too few of them answered a read. */
        TOO_FEW_REPLICAS,
        /** The replicas that could coordinate the write have refused it. */
        REFUSED_BY_REPLICAS,
        /** The layout is newer than this node's view of it. */
        LAYOUT_CHANGED,
        /** The request was refused because a limit on the load was reached. */
        OVERLOADED,
        /** The node is stopping. */
        STOPPING,
        /** The deadline passed. */
        DEADLINE,
        /** The write was sent, and its level cannot be reached any more. */
        LEVEL_LOST,
        /** Access control has refused the operation. Clients are told the name of the {@link Denial} instead. */
        DENIED,
        /** Something that should not happen; the node's log has the details. */
        INTERNAL
    }

    /** The failure of every request while some members run a release that is too old for this build. */
    public static Failure besideTooOld(List<NodeId> members) {
        return new Failure(
                Reason.UPGRADE_UNFINISHED, "Nothing was done, because " + ClusterMessages.tooOld(members) + ".");
    }
}
