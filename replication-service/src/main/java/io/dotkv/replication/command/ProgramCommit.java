package io.dotkv.replication.command;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeEpoch;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a {@link CommitCommands}, with one {@link PartCommit} for each node that has writes. The parts commit
 * side by side, and none begins while it is known that another one would fail. Once one has begun, each commits if it
 * can. Any thread.
 */
final class ProgramCommit {
    static final String SUBJECT = "The script or transaction";

    private final CommitCommands request;
    private final TopologyTargets targets;
    private final List<List<StagedWrites.Write>> parts;
    private volatile boolean hasEpochEnded;
    private volatile boolean hasBegun;

    ProgramCommit(CommitCommands request, TopologyTargets targets) {
        this.request = request;
        this.targets = targets;
        this.parts = request.staged().parts();
    }

    CompletionStage<Result<Integer>> start(RequestPorts port) {
        if (parts.size() > 1 && request.epochs().mayHaveLostLatches(port.clock().elapsedNanos())) {
            // After a pause of this node, the other homes have undone their parts, and the own storage has not.
            request.epochs().broken();
            return Result.refused(undone("its latches have expired"));
        }
        CompletionStage<Result<Integer>> all = commit(parts.getFirst(), port);
        for (List<StagedWrites.Write> part : parts.subList(1, parts.size())) {
            all = all.thenCombine(commit(part, port), ProgramCommit::both);
        }
        return all.thenApply(result -> {
            // The program may run again only if no part can take effect.
            if (hasEpochEnded && result instanceof Result.NotApplied) {
                request.epochs().broken();
            }
            return result;
        });
    }

    private CompletionStage<Result<Integer>> commit(List<StagedWrites.Write> part, RequestPorts port) {
        int home = part.getFirst().delta().events().getFirst().actor().node();
        SortedMap<PartitionId, HomeEpoch> epochs = new TreeMap<>();
        for (ProgramEpochs.Use use : usesOf(part)) {
            if (use.epoch().home() == home) {
                epochs.put(use.partition(), use.epoch());
            }
        }
        boolean isBatch = !epochs.isEmpty();
        boolean hasOneHome =
                parts.size() == 1 && epochs.size() == request.epochs().uses().size();
        for (ProgramTicket.Answered receipt : request.receipts()) {
            ProgramTicket ticket = receipt.ticket();
            if (!isBatch
                    || !hasOneHome
                    || !ticket.region().equals(targets.region())
                    || ticket.partition().number()
                            >= targets.topology().partitioning().partitions()
                    || epochs.computeIfAbsent(ticket.partition(), targets::epochOf)
                                    .home()
                            != home) {
                epochEnded();
                return Result.refused(undone("its home has changed"));
            }
        }
        return isBatch ? BatchedCommit.start(this, part, epochs, port) : PartCommit.start(this, part, port);
    }

    private static Result<Integer> both(Result<Integer> some, Result<Integer> other) {
        if (some instanceof Result.NotApplied && other instanceof Result.NotApplied) {
            return some;
        }
        Result<Integer> least = some.flatMap(copies -> other.map(its -> Math.min(copies, its)));
        return least instanceof Result.NotApplied
                ? new Result.Unknown<>(new Failure(
                        Failure.Reason.LEVEL_LOST,
                        SUBJECT + " may be applied in part: one of the nodes with its writes has not committed them."))
                : least;
    }

    CommitCommands request() {
        return request;
    }

    TopologyTargets targets() {
        return targets;
    }

    private List<ProgramEpochs.Use> usesOf(List<StagedWrites.Write> part) {
        if (parts.size() == 1) {
            return request.epochs().uses();
        }
        Set<PartitionId> written = new TreeSet<>(Lists.transform(
                part, write -> targets.partitionOf(write.command().key())));
        return request.epochs().uses().stream()
                .filter(use -> written.contains(use.partition()))
                .toList();
    }

    /** The epochs that must count before a part is committed. */
    List<ProgramEpochs.Use> requiredFor(List<StagedWrites.Write> part) {
        return hasBegun ? usesOf(part) : request.epochs().uses();
    }

    /**
     * Why a part must not be committed now; null if the caller is to ask for that. After a
     * commit, keys would accept no further writes until a second replica has the committed ones.
     */
    @Nullable
    Failure begin(List<StagedWrites.Write> part, Topology topology) {
        TopologyTargets newest = targets.under(topology);
        for (StagedWrites.Write write : parts.size() == 1 || hasBegun ? part.subList(0, 1) : Iterables.concat(parts)) {
            Failure tooFew = newest.tooFew(topology.partitionOf(write.command().key()), write.command());
            if (tooFew != null) {
                return tooFew;
            } else if (topology.find(write.origin())
                    .filter(ReplicaClient::responds)
                    .isEmpty()) {
                return undone("its writes were at node " + write.origin() + ", which cannot be reached");
            }
        }
        hasBegun = true;
        return null;
    }

    /** How many writes the node of a part must have. */
    int writesOf(List<StagedWrites.Write> part) {
        return part.size() + request.staged().spilledWrites();
    }

    /** Whether the replicas have changed since the program has spilled, so that a commit would need its deltas. */
    boolean lacksDeltas(Topology topology) {
        StagedWrites staged = request.staged();
        return staged.hasSpilled()
                && !ProgramSpill.needsNoDeltas(
                        request.epochs(),
                        targets.under(topology),
                        () -> staged.areAll(key -> topology.isAlone(topology.partitionOf(key))));
    }

    void epochEnded() {
        hasEpochEnded = true;
    }

    static Failure undone(String why) {
        return new Failure(Failure.Reason.REFUSED_BY_REPLICAS, SUBJECT + " was not done: " + why + ".");
    }

    Result<Integer> unknown(Failure.Reason reason, String why) {
        String effect = parts.size() == 1 ? "It takes effect as a whole, or not at all." : "It may be applied in part.";
        return new Result.Unknown<>(new Failure(reason, SUBJECT + " has an unknown outcome (" + why + "). " + effect));
    }
}
