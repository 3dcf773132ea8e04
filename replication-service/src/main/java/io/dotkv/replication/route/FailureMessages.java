package io.dotkv.replication.route;

import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Failure.Reason;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Portion;
import io.dotkv.storage.api.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Creates the messages of failed operations: what happened, to which key or node, whether anything was applied, and
 * what to do. The subject of each sentence is given, such as {@code The put of key "cart:42"}.
 */
public final class FailureMessages {
    /** For a value that finds no room among the answers that clients have not read. */
    public static final Failure TOO_MANY_ANSWERS = new Failure(
            Reason.OVERLOADED,
            "The get was not answered: too many response bytes are queued for slow clients. Read the "
                    + "pending responses, and retry later.");

    private static final int LONGEST_QUOTE = 300;

    private FailureMessages() {}

    public static String subject(Operation.Coordinated operation) {
        return switch (operation) {
            case Operation.Write write -> "The " + write.verb() + " of key " + KeyText.of(write.key());
            case Operation.Read read -> "The get of key " + KeyText.of(read.key());
            case Operation.Scan scan -> "The scan";
        };
    }

    public static Failure unknownType(String subject, String what) {
        return new Failure(
                Reason.UNKNOWN_TYPE,
                subject + " failed: the key has data that this node cannot decode, " + quoted(what)
                        + ". Read it through a node of the newest version.");
    }

    public static Failure noCluster(String subject) {
        return new Failure(
                Reason.NO_CLUSTER,
                subject + " was not done: no cluster has formed yet. Check `dotkv cluster status` for the "
                        + "missing nodes, and retry when the cluster has formed.");
    }

    public static Failure stopping(String subject) {
        return new Failure(Reason.STOPPING, subject + " was not done: this node is stopping. Send it to another node.");
    }

    /** @param split what would be answered: nothing */
    public static Failure answerTooLarge(String subject, Portion.Split split, long limit) {
        return new Failure(
                Reason.ANSWER_TOO_LARGE,
                subject + " was not answered: the newest value that was asked for needs an answer of "
                        + split.bytesForOneMore() + " bytes, and the client takes " + limit
                        + ". Allow the client larger messages, and say so in max_answer_bytes, up to "
                        + Portion.MOST_BYTES + ".");
    }

    public static Failure overloaded(String subject, String limit) {
        return new Failure(
                Reason.OVERLOADED,
                subject + " was not done: this node has " + limit + " in flight, the maximum. Retry later.");
    }

    public static Failure notHeld(String subject, PartitionId partition, int partitions, NodeId node) {
        if (partition.number() >= partitions) {
            return new Failure(
                    Reason.INVALID_REQUEST,
                    subject + " was not done: there is no partition " + partition + "; they are 0 to "
                            + (partitions - 1) + ".");
        }
        return new Failure(
                Reason.INVALID_REQUEST,
                subject + " was not done: node " + node + " holds no replica of partition " + partition
                        + ". See `dotkv cluster layout` for the nodes that do, and send it to one of them.");
    }

    public static Failure noOwnStorage(String subject) {
        return new Failure(
                Reason.INVALID_REQUEST,
                subject
                        + " was not done: this node only coordinates and has no storage. Send it to a node that has one.");
    }

    public static Failure expired(String subject) {
        return new Failure(
                Reason.DEADLINE,
                subject + " was not done: its deadline had passed before it started. Retry with a longer "
                        + "deadline.");
    }

    /** @param quorum what the operation needs */
    public static Failure levelImpossible(String subject, Candidates candidates, Quorum quorum) {
        List<NodeId> replicas = candidates.which(quorum.firstMissedBy(~0L).group());
        return new Failure(
                Reason.LEVEL_IMPOSSIBLE,
                subject + " was not done: " + candidates.level() + " asks for " + quorum.required()
                        + " replicas and the key has only " + replicas.size() + " (" + names(replicas)
                        + "). Ask for ONE or ALL.");
    }

    /** @param quorum what the operation needs */
    public static Failure tooFew(String subject, Candidates candidates, Quorum quorum, long reachable) {
        return new Failure(
                Reason.TOO_FEW_REPLICAS,
                subject + " was not done: " + level(candidates, quorum) + ", and "
                        + count(candidates.which(quorum.counting() & reachable)) + " can be reached; not "
                        + names(candidates.which(quorum.counting() & ~reachable))
                        + ". Retry when more of them are back, or use a lower consistency level.");
    }

    /** Adds to the refusal of a sloppy write why fallbacks did not make up for the missing replicas. */
    public static Failure withoutFallbacks(Failure tooFew, Topology topology, PartitionId partition) {
        return new Failure(
                tooFew.reason(), tooFew.message() + " " + whyNoFallback(topology, partition), tooFew.detail());
    }

    private static String whyNoFallback(Topology topology, PartitionId partition) {
        if (topology.layout().readersOf(partition).stream()
                .map(topology::replica)
                .noneMatch(ReplicaClient::isReachable)) {
            return "No fallback stood in, because a sloppy write needs at least one replica.";
        }
        List<NodeId> holders = topology.layout().holdersOf(partition);
        List<NodeId> others = topology.agreement().state().members().stream()
                .filter(member -> !member.role().leaving())
                .map(RegisteredMember::node)
                .filter(node -> !holders.contains(node))
                .toList();
        if (others.isEmpty()) {
            return "No fallback stood in, because every member has a replica of the key, or is leaving.";
        }
        List<NodeId> unregistered = topology.missingFallbacks(partition).stream()
                .map(RegisteredMember::node)
                .toList();
        if (!unregistered.isEmpty()) {
            return "Not registered as a fallback: " + names(unregistered)
                    + ". A node registers after each start, which needs a majority of the cluster register.";
        }
        long reachable = others.stream()
                .map(topology::replica)
                .filter(ReplicaClient::isReachable)
                .count();
        return "Too few fallbacks stood in: each counts for one replica, and " + reachable + " of the " + others.size()
                + " other members can be reached.";
    }

    /** For strict keys, which have no other level. */
    public static Failure noMajority(String subject, Candidates candidates) {
        return new Failure(
                Reason.TOO_FEW_REPLICAS,
                subject + " was not done: it needs a majority of the replicas " + names(candidates.nodes()) + ", and "
                        + count(candidates.which(candidates.reachable()))
                        + " can be reached. Retry when more of them are back.");
    }

    public static Failure readFailed(String subject, Candidates candidates, AckTracker answers, String last) {
        return new Failure(
                Reason.TOO_FEW_REPLICAS,
                subject + " failed: " + level(candidates, candidates.reads()) + ", and "
                        + count(candidates.which(answers::isDone)) + " answered (" + last
                        + "). Reading again is safe.");
    }

    public static Failure readExpired(String subject, Candidates candidates, AckTracker answers) {
        return new Failure(
                Reason.DEADLINE,
                subject + " was cancelled at its deadline: " + level(candidates, candidates.reads()) + ", and "
                        + count(candidates.which(answers::isDone)) + " had answered. Reading again is safe.");
    }

    public static Failure refused(String subject, NodeId node, Refusal refusal) {
        String told = subject + " was not done: node " + node + " refused it, " + quoted(refusal.detail()) + ". ";
        return switch (refusal.reason()) {
            case STALE_PLACEMENT ->
                new Failure(
                        Reason.LAYOUT_CHANGED,
                        refusal.cause() != Refusal.Cause.NONE
                                ? told + "That ends when a home of commands reaches a majority. Retry."
                                : told + "The layout has changed to version " + refusal.placement()
                                        + " and this node has not received it yet. Retry.");
            case CONTEXT_FROM_NOWHERE ->
                new Failure(
                        Reason.CONTEXT_FROM_NOWHERE,
                        told + "The context names writes that this node never made: read the key again and use "
                                + "the new context. If the context was not altered, the node has lost data; see its "
                                + "log.");
            case TOO_MANY_SIBLINGS -> new Failure(Reason.TOO_MANY_SIBLINGS, told.strip());
            case CONDITION_FAILED -> new Failure(Reason.CONDITION_FAILED, told.strip());
            case CHANGE_IMPOSSIBLE ->
                refusal.cause() == Refusal.Cause.REQUEST_ID_REUSED
                        ? new Failure(Reason.REQUEST_ID_REUSED, told + "Use a new id for each write.")
                        : new Failure(Reason.CHANGE_IMPOSSIBLE, told.strip());
            case EXPIRED -> new Failure(Reason.DEADLINE, told + "Its deadline passed. Retry with a longer deadline.");
            case OVERLOADED ->
                new Failure(
                        Reason.OVERLOADED,
                        told + "Retry later.",
                        refusal.cause() == Refusal.Cause.REPLY_TOO_LARGE
                                ? new Failure.NeedsRoom(refusal.neededBytes())
                                : Failure.None.NONE);
            case RETIRED,
                    NOT_A_REPLICA,
                    NOT_A_FALLBACK,
                    NO_ACTOR,
                    NOT_VOTING,
                    DAMAGED,
                    ENGINE_FAILED,
                    WRONG_IDENTITY,
                    STOPPING,
                    UNREACHABLE,
                    NOT_UNDERSTOOD ->
                new Failure(Reason.REFUSED_BY_REPLICAS, told + "No other replica could take it. Retry.");
        };
    }

    public static Failure notSettled(String subject, Candidates candidates) {
        return new Failure(
                Reason.TOO_FEW_REPLICAS,
                subject
                        + " failed: it was to be monotonic, the replicas differ, and what it read could not be brought to a majority"
                        + " of " + names(candidates.nodes())
                        + ". Reading again is safe; without monotonic it needs only "
                        + candidates.level() + ".");
    }

    public static Failure notSettledInTime(String subject, Candidates candidates) {
        return new Failure(
                Reason.DEADLINE,
                subject
                        + " was cancelled at its deadline: it was to be monotonic, and what it read had not "
                        + "been brought to a majority of " + names(candidates.nodes()) + ". Reading again is safe.");
    }

    public static Failure sessionNotReached(String subject, Candidates candidates) {
        return new Failure(
                Reason.DEADLINE,
                subject
                        + " was cancelled at its deadline: the replicas that answered lack writes that the "
                        + "context covers, and those that have them are not among "
                        + names(candidates.which(candidates::isReachable))
                        + " or have not passed them on yet. Reading again is safe; without the context the answer may be older.");
    }

    public static Failure unknown(
            String subject, Candidates candidates, AckTracker acks, String requestId, String last) {
        return new Failure(
                Reason.LEVEL_LOST,
                subject + " has an unknown outcome: it was sent, but " + reached(candidates, acks) + " (" + last
                        + "). It may take effect. Retry it with request id " + quoted(requestId) + " to make sure.");
    }

    public static Failure unknownAtDeadline(String subject, Candidates candidates, AckTracker acks, String requestId) {
        return new Failure(
                Reason.DEADLINE,
                subject + " has an unknown outcome: at its deadline " + reached(candidates, acks)
                        + ". It may take effect. Retry it with request id " + quoted(requestId) + " to make sure.");
    }

    public static Failure scanLevelImpossible(Consistency level, int replicas) {
        return new Failure(
                Reason.LEVEL_IMPOSSIBLE,
                "The scan was not done: " + level + " asks for " + level.required(replicas)
                        + " replicas and each key has only " + replicas + ". Ask for ONE or ALL.");
    }

    /** @param last what the last storage that failed said; empty when none was asked in vain */
    public static Failure scanTooFew(
            ScanTargets targets, boolean[] usable, Consistency level, int required, String last) {
        List<NodeId> missing = new ArrayList<>();
        for (int node = 0; node < usable.length; node++) {
            if (!usable[node]) {
                missing.add(targets.nodes().get(node));
            }
        }
        return new Failure(
                Reason.TOO_FEW_REPLICAS,
                "The scan was not done: " + level + " needs " + required
                        + " replicas of every partition, and some have fewer that can be reached and answer; not "
                        + names(missing) + (last.isEmpty() ? "" : " (last, " + last + ")")
                        + ". Retry when they are back, or use a lower consistency level.");
    }

    /**
     * @param unanswered the nodes that had not answered
     * @param last what the last storage that failed said; empty when none has failed
     */
    public static Failure scanExpired(List<NodeId> unanswered, String last) {
        return new Failure(
                Reason.DEADLINE,
                "The scan was cancelled at its deadline"
                        + (unanswered.isEmpty() ? "" : ", waiting for " + names(unanswered))
                        + (last.isEmpty() ? "" : " (last failure: " + last + ")")
                        + ". Request the same page again, with a longer deadline or a smaller page.");
    }

    private static String reached(Candidates candidates, AckTracker acks) {
        return level(candidates, candidates.writes()) + ", and " + count(candidates.which(acks::isDone))
                + " had confirmed that it is durable";
    }

    private static String level(Candidates candidates, Quorum quorum) {
        String needs = candidates.level() + " needs " + quorum.required() + " of the replicas "
                + names(candidates.which(quorum.group()));
        StringBuilder all = new StringBuilder(needs);
        for (Quorum also = quorum.also(); also != null; also = also.also()) {
            all.append(candidates.regions().isEmpty() ? " and, because the partition is moving, " : " and ")
                    .append(also.required())
                    .append(" of ")
                    .append(names(candidates.which(also.group())));
        }
        return all.toString();
    }

    private static String count(List<NodeId> nodes) {
        return nodes.isEmpty() ? "none" : "only " + nodes.size() + " (" + names(nodes) + ")";
    }

    public static String names(List<NodeId> nodes) {
        return nodes.isEmpty() ? "none" : nodes.stream().map(NodeId::name).collect(Collectors.joining(", "));
    }

    /** Quoted, and cut to what fits into the trailer of a call. */
    private static String quoted(String text) {
        return '"' + (text.length() <= LONGEST_QUOTE ? text : text.substring(0, LONGEST_QUOTE) + "…") + '"';
    }
}
