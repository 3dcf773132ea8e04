package io.dotkv.simulation;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.history.FinalState.ReplicaDigests;
import io.dotkv.simulation.history.FinalState.ReplicaState;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Digests;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Reads the {@link FinalState} of a cluster. */
final class FinalStateReader {
    private static final int ALL_ROWS = 1_000_000;
    private static final long PATIENCE_NANOS = 10 * World.SECOND;

    /** Even a cluster without clients commits some batches, but holds none for so long. */
    private static final long HELD_NANOS = 5 * World.SECOND;

    private FinalStateReader() {}

    /**
     * Looks at all nodes that run, without going through the replication layer, which would repair what it sees.
     *
     * @param pass lets so many nanoseconds pass
     * @param withDigests whether to ask for digests
     */
    static FinalState read(World world, LongConsumer pass, boolean withDigests) {
        Map<NodeId, ClusterView> views = new TreeMap<>();
        List<CompletableFuture<ReplicaState>> replicas = new ArrayList<>();
        List<CompletableFuture<ReplicaDigests>> digests = new ArrayList<>();
        Map<NodeId, ReplicationStatus.Care> scrubs = new TreeMap<>();
        List<CompletableFuture<List<String>>> held = new ArrayList<>();
        List<String> unready = new ArrayList<>();
        world.operator().ifPresent(operator -> unready.addAll(operator.open()));
        for (SimulatedNode node : world.nodes()) {
            node.trouble().ifPresent(unready::add);
            node.view().filter(view -> node.departure().isEmpty()).ifPresent(view -> {
                views.put(node.id(), view);
                for (PartitionClock clock : node.clocks().orElse(List.of())) {
                    replicas.add(state(node, clock, Bytes.EMPTY, new TreeMap<>()));
                    if (withDigests && clock.voting()) {
                        digests.add(digest(node, clock, new ArrayList<>()));
                    }
                }
                held.add(oldBatches(node));
                scrubs.put(node.id(), node.replication().status().care());
            });
        }
        List<CompletableFuture<?>> all = ImmutableList.copyOf(Iterables.concat(replicas, digests, held));
        for (long waited = 0; waited < PATIENCE_NANOS && !all.stream().allMatch(CompletableFuture::isDone); ) {
            pass.accept(World.SECOND / 10);
            waited += World.SECOND / 10;
        }
        held.forEach(batches -> unready.addAll(batches.getNow(List.of("a storage does not list its batches"))));
        return new FinalState(views, done(replicas, unready), unready, done(digests, unready), scrubs);
    }

    /** An answer that is missing counts against its node, because the invariants would pass without it. */
    private static <T> List<T> done(List<CompletableFuture<T>> answers, List<String> unready) {
        List<T> done = new ArrayList<>();
        for (CompletableFuture<T> answer : answers) {
            switch (answer.state()) {
                case SUCCESS -> done.add(answer.resultNow());
                case FAILED -> unready.add(answer.exceptionNow().toString());
                case RUNNING, CANCELLED -> unready.add("a storage does not show its rows or their digest in time");
            }
        }
        return done;
    }

    private static <T> T valueOf(Outcome<T> outcome, SimulatedNode node, String what) {
        if (outcome instanceof Outcome.Done<T>(T value)) {
            return value;
        }
        throw new IllegalStateException(node.id() + " does not show " + what + ": " + outcome.trouble());
    }

    private static CompletableFuture<List<String>> oldBatches(SimulatedNode node) {
        return node.storage()
                .call(new BatchCall.ListHeld(deadlineNanos(node)))
                .toCompletableFuture()
                .thenApply(outcome -> outcome instanceof Outcome.Done<List<BatchCall.HeldHeader>>(var batches)
                        ? batches.stream()
                                .filter(batch -> batch.ageNanos() > HELD_NANOS)
                                .map(batch -> node.id() + " still holds " + batch)
                                .toList()
                        : List.of(node.id() + " does not list its batches: " + outcome.trouble()));
    }

    /** Adds the pages behind a key to the rows before it. */
    private static CompletableFuture<ReplicaState> state(
            SimulatedNode node, PartitionClock clock, Bytes after, Map<Key, Row> rows) {
        Requests.Scan scan =
                new Requests.Scan(0, after, Bytes.EMPTY, ALL_ROWS, Set.of(clock.partition()), deadlineNanos(node));
        return node.storage().call(scan).toCompletableFuture().thenCompose(outcome -> {
            RowPage page = valueOf(outcome, node, "its rows");
            page.rows().forEach(keyed -> rows.put(keyed.key(), keyed.row()));
            if (!page.last()) {
                return state(node, clock, page.rows().getLast().key().bytes(), rows);
            }
            return CompletableFuture.completedFuture(
                    new ReplicaState(node.id(), clock.partition(), clock.clock(), clock.voting(), rows));
        });
    }

    /** Adds the ranges behind those that are known. */
    private static CompletableFuture<ReplicaDigests> digest(
            SimulatedNode node, PartitionClock clock, List<Digests.Range> ranges) {
        Requests.Digest request = new Requests.Digest(
                Long.MAX_VALUE,
                clock.partition(),
                clock.clock().base(),
                ranges.isEmpty() ? Bytes.EMPTY : ranges.getLast().end(),
                List.of(Bytes.EMPTY),
                ALL_ROWS,
                Long.MAX_VALUE,
                deadlineNanos(node));
        return node.storage().call(request).toCompletableFuture().thenCompose(outcome -> {
            Digests page = valueOf(outcome, node, "a digest");
            ranges.addAll(page.ranges());
            return page.end().isEmpty()
                    ? CompletableFuture.completedFuture(new ReplicaDigests(node.id(), clock.partition(), ranges))
                    : digest(node, clock, ranges);
        });
    }

    private static long deadlineNanos(SimulatedNode node) {
        return node.clock().monotonicNanos() + PATIENCE_NANOS;
    }
}
