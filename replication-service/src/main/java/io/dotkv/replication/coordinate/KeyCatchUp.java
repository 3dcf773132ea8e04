package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Requests;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Updates one key of a replica before it coordinates a write without a context. It reads the key at {@code QUORUM}, or
 * in the own region for a local write, which returns every write that was acknowledged at this level, and sends the
 * result to the replica. The write then replaces what the client has written before, though the replica was away.
 *
 * <p>The write goes on in any case. At once when no quorum can be reached; and with what the replica has after half of
 * its time, at a level below {@code QUORUM}. At {@code QUORUM} and above it waits as long as it has: those whose
 * answers are missing would be missing for its acknowledgement, too, and so it ends as surely not applied.
 *
 * <p>Answers come on any thread.
 */
public final class KeyCatchUp {
    private KeyCatchUp() {}

    /** Begins one for a write that the replica is to coordinate. */
    public static CompletionStage<Void> of(
            Operation.Write write, ReplicaClient replica, Topology topology, RequestPorts port) {
        return of(write.key(), write.level(), write.deadlineNanos(), replica, topology, port);
    }

    /** Begins one for a command that the replica is to run. */
    public static CompletionStage<Void> of(
            Key key, RunCommands commands, ReplicaClient replica, Topology topology, RequestPorts port) {
        return of(key, commands.level(), commands.deadlineNanos(), replica, topology, port);
    }

    private static CompletionStage<Void> of(
            Key key, Consistency level, long endNanos, ReplicaClient replica, Topology topology, RequestPorts port) {
        int replicas = topology.layout().replicas();
        long nowNanos = port.clock().monotonicNanos();
        Consistency asked = level.in(topology.hasRegions());
        boolean needsQuorum = asked == Consistency.LOCAL_QUORUM
                ? topology.hasRegions()
                : asked.required(replicas) >= Consistency.QUORUM.required(replicas);
        long deadlineNanos = needsQuorum ? endNanos : nowNanos + (endNanos - nowNanos) / 2;
        CompletableFuture<Void> end = new CompletableFuture<>();
        if (!port.admission().enter(0)) {
            end.complete(null);
            return end;
        }
        Operation.Read read = new Operation.Read(
                key, topology.isLocal(level) ? Consistency.LOCAL_QUORUM : Consistency.QUORUM, deadlineNanos);
        var _ = new PendingRead(read, DotSet.EMPTY, topology, port)
                .start(Function.identity())
                .thenAccept(result -> {
                    if (result instanceof Result.Done<JoinedRow>(JoinedRow(Row row, var _))) {
                        Delta missed = ReadCoordination.repair(key, row);
                        replica.apply(
                                new Requests.Apply(topology.placement(), missed, "", deadlineNanos),
                                outcome -> end.complete(null));
                    } else {
                        end.complete(null);
                    }
                });
        return end;
    }
}
