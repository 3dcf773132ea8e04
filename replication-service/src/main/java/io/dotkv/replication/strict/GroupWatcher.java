package io.dotkv.replication.strict;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Proposal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells when a group has changed. For each watched row one call waits at one replica: a long poll. What it shows may
 * never be chosen, so it is only a reason to read the group. If a replica answers without waiting, it is asked again
 * after a pause.
 *
 * <p>On the scheduler.
 */
final class GroupWatcher {
    /** A waiting call takes one of the 4,096 places on its stream. Further rows are polled. */
    private static final int MOST_WAITING = 512;

    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(50);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final RequestPorts port;
    private final long pauseNanos;
    private final Map<Key, Watched> rows = new LinkedHashMap<>();
    private int waiting;

    private static final class Watched {
        private final Key row;

        /** With the version that each has seen. */
        private final Map<Consumer<Group>, Long> listeners = new LinkedHashMap<>();

        private @Nullable Call call;
        private boolean isPausing;
        private long shownVersion;
        private int failures;

        Watched(Key row) {
            this.row = row;
        }
    }

    private record Call(ReplicaClient replica, PaxosCall request, long version) {}

    GroupWatcher(RequestPorts port, long pauseNanos) {
        this.port = port;
        this.pauseNanos = pauseNanos;
    }

    /** Tells a listener once of a later version of a group. When the node stops, it is told an empty group. */
    Scheduler.Cancellable watch(Key row, long version, Consumer<Group> listener) {
        if (rows.isEmpty()) {
            port.timers().run(this::check, CHECK_NANOS);
        }
        Watched watched = rows.computeIfAbsent(row, Watched::new);
        watched.listeners.put(listener, version);
        if (version < watched.shownVersion) {
            // The replica would answer at once, again and again while its proposal is not chosen.
            pause(watched);
        } else if (!watched.isPausing && (watched.call == null || version < watched.call.version)) {
            ask(watched);
        }
        return () -> watched.listeners.remove(listener);
    }

    private void pause(Watched watched) {
        if (!watched.isPausing) {
            watched.isPausing = true;
            port.timers()
                    .run(
                            () -> {
                                watched.isPausing = false;
                                ask(watched);
                            },
                            pauseNanos);
        }
    }

    private void ask(Watched watched) {
        if (watched.listeners.isEmpty()) {
            return;
        }
        Topology topology = Objects.requireNonNull(port.topology().get());
        PartitionId partition = topology.partitionOf(watched.row);
        List<ReplicaClient> readers = Arrays.stream(topology.preferred(partition))
                .limit(topology.layout().readersOf(partition).size())
                .toList();
        long version = watched.listeners.values().stream().min(Long::compare).orElseThrow();
        PaxosCall request = new PaxosCall(
                topology.placement(),
                watched.row,
                PartitionBallot.NONE,
                waiting < MOST_WAITING ? new PaxosCall.Await(version) : new PaxosCall.Prepare(),
                port.clock().monotonicNanos() + CALL_NANOS);
        Call call = new Call(readers.get(Math.floorMod(watched.failures, readers.size())), request, version);
        watched.call = call;
        waiting += request.step() instanceof PaxosCall.Await ? 1 : 0;
        // Not through the client's count of unanswered calls, by which other requests choose their replicas.
        ReplicaClient.onEnd(
                call.replica.storage().call(new Requests.Paxos(request)),
                outcome -> port.timers().run(() -> answered(watched, call, outcome), 0));
    }

    private void answered(Watched watched, Call call, Outcome<PaxosReply> outcome) {
        waiting -= call.request.step() instanceof PaxosCall.Await ? 1 : 0;
        if (!call.equals(watched.call)) {
            return;
        }
        watched.call = null;
        Optional<Group> group = groupIn(outcome);
        watched.failures += group.isEmpty() ? 1 : 0;
        if (group.isEmpty() || group.get().version() <= call.version) {
            pause(watched);
            return;
        }
        watched.shownVersion = group.get().version();
        tell(watched, group.get(), watched.shownVersion);
        if (watched.call == null && !watched.isPausing) {
            ask(watched);
        }
    }

    private static Optional<Group> groupIn(Outcome<PaxosReply> outcome) {
        try {
            return outcome instanceof Outcome.Done<PaxosReply>(PaxosReply reply)
                    ? Optional.of(Proposal.newest(List.of(reply.row()))
                            .map(Proposal::group)
                            .orElse(Group.empty(0)))
                    : Optional.empty();
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private static void tell(Watched watched, Group group, long version) {
        for (Consumer<Group> listener : List.copyOf(watched.listeners.keySet())) {
            if (watched.listeners.getOrDefault(listener, version) < version) {
                watched.listeners.remove(listener);
                listener.accept(group);
            }
        }
    }

    /** Gives up the calls that will miss a change: their replica is away, or may have lost the partition. */
    private void check() {
        long placement = Objects.requireNonNull(port.topology().get()).placement();
        for (Watched watched : List.copyOf(rows.values())) {
            Call call = watched.call;
            if (port.admission().isClosed()) {
                tell(watched, Group.empty(0), Long.MAX_VALUE);
            } else if (call != null && (!call.replica.isReachable() || call.request.placement() != placement)) {
                watched.call = null;
                ask(watched);
            }
        }
        rows.values().removeIf(watched -> watched.listeners.isEmpty() && watched.call == null && !watched.isPausing);
        if (!rows.isEmpty()) {
            port.timers().run(this::check, CHECK_NANOS);
        }
    }
}
