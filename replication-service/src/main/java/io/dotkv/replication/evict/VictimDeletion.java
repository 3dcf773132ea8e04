package io.dotkv.replication.evict;

import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.commands.Command;
import io.dotkv.commands.key.ObjectVerbs;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.JoinedRow;
import io.dotkv.replication.coordinate.PendingRead;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Victims;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Deletes the victims: the keys that the own storage has chosen for eviction. Each victim comes with its
 * <i>version</i>, a hash of the dots of the live leaves that the key had in that storage.
 *
 * <p>A delete removes only what its replica has seen. An older value that the replica has missed would outlive the
 * eviction, and be read again. So a victim is first read at a quorum, and is spared unless the read shows the same
 * version. The read also repairs the replica, so the key can be evicted when it is chosen again. One list of victims is
 * deleted at a time.
 */
final class VictimDeletion {
    private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RequestPorts port;
    private final KeyCommands commands;
    private final SettingsLease lease;
    private final Consumer<Key> onEvicted;

    VictimDeletion(RequestPorts port, KeyCommands commands, SettingsLease lease, Consumer<Key> onEvicted) {
        this.port = port;
        this.commands = commands;
        this.lease = lease;
        this.onEvicted = onEvicted;
    }

    /** @param topology has the settings under which the victims were chosen */
    CompletionStage<?> delete(List<Victims.Victim> victims, Topology topology) {
        KeyspaceSettings settings = CacheRules.settingsOf(topology).value();
        List<CompletableFuture<Optional<Command>>> checks = victims.stream()
                .filter(victim -> CacheRules.isCached(settings, victim.key()))
                .map(victim -> isCurrent(victim, topology)
                        .thenApply(is -> Optional.of(Command.of(ObjectVerbs.EVICT, victim.key(), victim.version()))
                                .filter(_ -> is))
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> send(
                        checks.stream().flatMap(check -> check.join().stream()).toList(), topology));
    }

    private CompletionStage<Boolean> isCurrent(Victims.Victim victim, Topology topology) {
        boolean isAlone = topology.isAlone(topology.partitionOf(victim.key()));
        if (isAlone || !port.admission().enter(0)) {
            return CompletableFuture.completedFuture(isAlone);
        }
        Operation.Read read = new Operation.Read(
                victim.key(), Consistency.DEFAULT, port.clock().monotonicNanos() + READ_NANOS);
        return new PendingRead(read, DotSet.EMPTY, topology, port)
                .start(result -> result instanceof Result.Done<JoinedRow>(JoinedRow joined)
                        && Victims.versionOf(joined.row()
                                        .liveAt(port.clock().wallMillis())
                                        .leaves())
                                .equals(victim.version()));
    }

    private CompletionStage<?> send(List<Command> evictions, Topology topology) {
        return evictions.isEmpty()
                ? CompletableFuture.completedFuture(false)
                : lease.on(topology)
                        .thenCompose(end -> commands.run(
                                end.isPresent() ? evictions : List.of(),
                                Consistency.DEFAULT,
                                end.orElse(0),
                                onEvicted));
    }
}
