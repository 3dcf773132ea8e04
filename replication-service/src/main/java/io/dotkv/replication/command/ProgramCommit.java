package io.dotkv.replication.command;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.storage.api.HomeEpoch;
import java.util.List;
import java.util.BitSet;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.ReplicaClient;
import org.jspecify.annotations.Nullable;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import java.util.concurrent.CompletionStage;
import io.dotkv.replication.api.StagedWrites;

/**
 * Carries out a {@link CommitCommands}, with one {@link PartCommit} for each node that has writes. The parts commit side
 * by side, and none begins while it is known that another one would fail. Any thread.
 */
final class ProgramCommit {
    static final String SUBJECT = "The script or transaction";

    private final CommitCommands request;
    private final TopologyTargets targets;
    private final List<List<StagedWrites.Write>> parts;
    private volatile boolean hasEpochEnded;

    ProgramCommit(CommitCommands request, TopologyTargets targets) {
        this.request = request;
        this.targets = targets;
        this.parts = request.staged().parts();
    }

    CompletionStage<Result<Integer>> start(RequestPorts port) {
        CompletionStage<Result<Integer>> all = PartCommit.start(this, parts.getFirst(), port);
        for (List<StagedWrites.Write> part : parts.subList(1, parts.size())) {
            all = all.thenCombine(PartCommit.start(this, part, port), ProgramCommit::both);
        }
        return all.thenApply(result -> {
            // The program may run again only if no part can take effect.
            if (hasEpochEnded && result instanceof Result.NotApplied) {
                request.epochs().broken();
            }
            return result;
        });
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

    /** The epoch with which the writes of a part are sent. */
    HomeEpoch epochOf(List<StagedWrites.Write> part) {
        BitSet written = new BitSet();
        part.forEach(write -> written.set(targets.partitionOf(write.command().key()).number()));
        return request.epochs().common(partition -> written.get(partition.number()));
    }

    /**
     * Why no part should be committed now; null if all nodes with writes, and enough replicas, can be reached. After a
     * commit, keys would accept no further writes until a second replica has the committed ones.
     */
    @Nullable
    Failure obstacleUnder(Topology topology) {
        for (List<StagedWrites.Write> part : parts) {
            StagedWrites.Write first = part.getFirst();
            PartitionId partition = topology.partitionOf(first.command().key()); Failure tooFew = targets.under(topology).tooFew(partition, first.command());
            if (tooFew != null) {
                return tooFew;
            } else if (topology.find(first.origin()).filter(ReplicaClient::isReachable).isEmpty()) {
                return undone("its writes were at node " + first.origin() + ", which cannot be reached");
            } 
        }
        return null;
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
