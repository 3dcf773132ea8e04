package io.dotkv.replication.command;

import com.google.common.collect.ImmutableSet;
import io.dotkv.commands.Command;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.HomeEpoch;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The way that a {@link RunCommands} takes to its replicas, and the way that its changes take from there to the other
 * replicas. Both are chosen only here. {@code docs/internals/commands.md} describes all paths.
 */
sealed interface CommandPath {
    /** One call to the storage in this process, by a {@link DirectStep}. */
    record Direct(HomeEpoch epoch) implements CommandPath {}

    /**
     * One call after the other, by a {@link CommandCoordination}. It may stop early, as after a failure or large
     * replies, and then answers only the first requests.
     *
     * @param required how many of the first requests are attempted in any case
     */
    record Sequence(int required) implements CommandPath {}

    /**
     * The commands of a pipeline run at several homes side by side, by a {@link SplitPipeline}. It latches their keys
     * first, so that other clients still see the commands take effect in order.
     *
     * @param homes the home of each command that takes part. These are the first commands, and later commands are not
     *     begun
     */
    record Split(List<Place> homes) implements CommandPath {}

    /** @param replicas those that hold the batch of a command; empty if there is no batch */
    record Place(NodeId home, ImmutableSet<ReplicaClient> replicas) {}

    /**
     * Latch requests that may wait. They go to one replica after the other, in an order that all nodes share, so that
     * two programs do not each get a latch that the other waits for.
     */
    record LatchesInOrder() implements CommandPath {}

    /** Latch requests that never wait. They go to all their replicas at the same time. */
    record LatchesSideBySide() implements CommandPath {}

    /** How the changes that one call has made reach the other replicas. */
    enum Delivery {
        /** The changes wait in their {@link StagedWrites} for the commit of their program. */
        AT_COMMIT,
        /** The home has committed the changes in a batch. Only other regions and the level {@code ALL} need more. */
        BATCH,
        /** The changes are sent nowhere, because the cluster has one node. */
        NONE,
        /** Each replica gets all changes in one call, once they are durable. */
        PACKED,
        /** Each change is sent by itself, once it is durable. */
        EACH
    }

    /**
     * @param maySkipAdmission whether the operation belongs to a program that may take the {@link Direct} path, where
     *     it skips admission control. The program must have no {@linkplain StrayLatches latches at other replicas} than
     *     the preferred ones, because that path would not release them
     */
    static CommandPath of(RunCommands operation, TopologyTargets targets, boolean maySkipAdmission) {
        List<? extends KeyRequest> requests = operation.requests();
        Direct direct = maySkipAdmission || (isSingleRead(operation) && operation.hasReserved())
                ? direct(operation, targets)
                : null;
        if (direct != null) {
            return direct;
        } else if (requests.size() == 1) {
            return new Sequence(1);
        } else if (requests.getFirst() instanceof LatchRequest first) {
            if (targets.isSingleNode() || targets.hasCommonHome()) {
                return new Sequence(requests.size());
            }
            return first.action() == LatchRequest.Action.ACQUIRE ? new LatchesInOrder() : new LatchesSideBySide();
        } else if (targets.hasCommonHome()
                || operation.isWhole()
                || PartitionFlush.is(requests.getFirst())
                || operation.mayBeRetry()
                || new CommandSequence(operation, 1).isAtomic()) {
            return new Sequence(1);
        }
        // A split must first acquire latches, which costs a round trip. With only two commands, it would save no time.
        List<Place> homes = operation.staged() == null
                ? CommandSplit.placesOfFirst(requests, targets::placeOf)
                : CommandSplit.placesOfFirst(requests, targets::placeOfStep);
        return homes.size() > 2 && !homes.stream().allMatch(homes.getFirst()::equals)
                ? new Split(homes)
                : new Sequence(1);
    }

    private static boolean isSingleRead(RunCommands operation) {
        return operation.holder() == 0
                && operation.requests().size() == 1
                && operation.requests().getFirst() instanceof Command command
                && !command.verb().writes();
    }

    /**
     * Null unless one call to the storage in this process can run the requests, without waiting for another replica.
     * This node must be the home. The requests must renew or release latches, be a single read, or belong to a program,
     * whose writes reach the other replicas only at its commit. A program must not be bound to another node. For a
     * command, enough replicas must be reachable, and the own one must not be suspected of lacking acknowledged writes.
     */
    private static @Nullable Direct direct(RunCommands operation, TopologyTargets targets) {
        ReplicaClient storage = targets.topology().all().getFirst();
        NodeId own = storage.node();
        if (!storage.isOwn() || !storage.storage().isInProcess()) {
            return null;
        }
        StagedWrites staged = operation.staged();
        if (staged == null && !isSingleRead(operation)) {
            return operation.requests().getFirst() instanceof LatchRequest
                            && operation.isFollowUp()
                            && targets.isFirstForAll(own, operation.requests())
                    ? new Direct(HomeEpoch.NONE)
                    : null;
        }

        HomeEpoch epoch = null;
        for (KeyRequest command : operation.requests()) {
            PartitionId partition = targets.partitionOf(command.key());
            if (!targets.isFirstFor(own, partition)) {
                return null;
            }
            HomeEpoch its = targets.epochOf(partition, command);
            NodeId origin = staged == null ? own : staged.originFor(command.key());
            if (!(origin == null ? targets.takesPrograms(own) : origin.equals(own))
                    || targets.tooFew(partition, command) != null
                    || targets.mayLag(partition, own)
                    || (!its.isNone() && !own.equals(targets.homeOf(partition)))
                    || (epoch != null && !epoch.equals(its))) {
                return null;
            }
            epoch = its;
        }
        return new Direct(Objects.requireNonNull(epoch));
    }

    static Delivery deliveryOf(CommandSequence sequence, CommandEffect.Execute call, CommandTargets targets) {
        if (sequence.isStaged()) {
            return Delivery.AT_COMMIT;
        } else if (call.mode().isBatched()) {
            return Delivery.BATCH;
        } else if (targets.isSingleNode()) {
            return Delivery.NONE;
        }
        return targets.packsChanges() ? Delivery.PACKED : Delivery.EACH;
    }
}
