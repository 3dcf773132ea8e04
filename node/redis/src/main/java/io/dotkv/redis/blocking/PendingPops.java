package io.dotkv.redis.blocking;

import com.google.common.hash.Hashing;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Requester;
import io.dotkv.replication.api.PageToken;
import io.dotkv.replication.api.Replication;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Ends the {@linkplain PendingPop pending pops} of this process, and undoes those that nobody else will end. The token
 * of a pop has a hash of its node's name, a random number for the process, and a counter.
 *
 * <p>A <i>sweep</i> scans the records of all pending pops. It undoes those of this node that are not open, as after a
 * restart. It undoes those of another node when {@value #SWEEPS} sweeps in a row have found that node dead or removed.
 * One sweep is not enough, because a node that was cut off takes all others for dead. The age of a record never counts.
 *
 * <p>Any thread.
 */
public final class PendingPops {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SWEEPS = 4;

    /** No other node undoes a pop within this time. */
    static final long SAFE_NANOS = (SWEEPS - 1) * PAUSE_NANOS;

    /**
     * Without any cause, a sweep follows after so many pauses. It finds pops that took effect long after their call.
     */
    private static final int QUIET_PAUSES = 60;

    /** The same for one node of each region. A node that counts as gone can pop, and its end then changes no view. */
    private static final int PAUSES_OF_FIRST_NODE = 10;

    private final InternalRows rows;
    private final Databases databases;
    private final Members members;
    private final Scheduler scheduler;
    private final long node;
    private final long process;
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicInteger dueSweeps = new AtomicInteger(SWEEPS);

    /** The end of each pop of this process, by its token, from before its first command until after its last. */
    private final ConcurrentSkipListMap<Bytes, CompletableFuture<Void>> open = new ConcurrentSkipListMap<>();

    private volatile boolean isStopped;

    // The remaining fields belong to the sweeps, which follow each other.
    private Set<Long> present = Set.of();
    private Map<Bytes, Integer> absences = Map.of();
    private long pauses;

    public record Members(NodeId self, Supplier<Optional<ClusterView>> view) {}

    /** @param databases which check no roles */
    public PendingPops(
            Replication rows, Databases databases, Members members, Scheduler scheduler, RandomSource random) {
        this.databases = databases;
        this.members = members;
        this.scheduler = scheduler;
        this.node = hashOf(members.self());
        this.process = random.nextLong();
        this.rows = new InternalRows(rows, databases, Long.toHexString(process));
    }

    /** Sweeps until {@link #stop}. */
    public void start() {
        scheduler.schedule(this::sweepIfDue, PAUSE_NANOS);
    }

    /** Stops sweeps and retries. The stage completes when the open pops have ended. */
    public CompletableFuture<Void> stop() {
        isStopped = true;
        return CompletableFuture.allOf(open.values().toArray(CompletableFuture<?>[]::new));
    }

    /** The pending pops of all nodes. The stage completes on any thread, and fails with the error of a scan. */
    public CompletionStage<List<PopRow>> all() {
        return collect(Optional.empty(), new ArrayList<>());
    }

    private CompletionStage<List<PopRow>> collect(Optional<PageToken> from, List<PopRow> found) {
        return rows.page(PopRow.PREFIX, from).thenApply(Errors::orThrow).thenCompose(page -> {
            page.entries().stream()
                    .flatMap(entry -> Stream.ofNullable(PopRow.of(entry.key())))
                    .forEach(found::add);
            return page.next().isPresent() ? collect(page.next(), found) : CompletableFuture.completedFuture(found);
        });
    }

    /** Names a new pop. The caller must {@link #end}, {@link #abandon} or {@link #close} it. */
    PopRow open(int database, Key source, boolean outlivesQueue) {
        Bytes token = Bytes.wrap(ByteBuffer.allocate(PopRow.TOKEN_BYTES)
                .putLong(node)
                .putLong(process)
                .putLong(numbers.addAndGet(2) + (outlivesQueue ? 1 : 0))
                .array());
        open.put(token, new CompletableFuture<>());
        return new PopRow(token, DatabaseKeys.stored(database, source));
    }

    /** Forgets a pop that has no record. */
    void close(PopRow pop) {
        CompletableFuture<Void> ended = open.remove(pop.token());
        if (ended != null) {
            ended.complete(null);
        }
    }

    /** Leaves a pop with an unknown outcome to the sweeps. */
    void abandon(PopRow pop) {
        close(pop);
        dueSweeps.set(SWEEPS);
    }

    /**
     * Deletes the record of a pop, and returns its elements unless they have arrived. The stage completes on the
     * caller's scheduler after the first attempt. Further attempts follow until one succeeds.
     */
    CompletionStage<Void> end(PopRow pop, boolean hasArrived, Scheduler ofCaller) {
        return run(pop, hasArrived, ofCaller).thenAccept(isDone -> {
            if (isDone || isStopped) {
                close(pop);
            } else {
                scheduler.schedule(() -> end(pop, hasArrived, scheduler), PAUSE_NANOS);
            }
        });
    }

    private CompletionStage<Boolean> run(PopRow pop, boolean hasArrived, Scheduler here) {
        int database = DatabaseKeys.databaseOf(pop.owner());
        Requester caller = databases.newRequester(here);
        caller.context(InternalRows.OWN);
        if (caller.isStrict(database)) {
            // The strict database has moved, and the key cannot be reached under this number at present.
            return CompletableFuture.completedFuture(false);
        }
        Key source = new Key(DatabaseKeys.nameOf(pop.owner()));
        Command command = hasArrived ? PendingPop.done(pop.token(), source) : PendingPop.undo(pop.token(), source);
        return databases.get(database).run(caller, List.of(command)).thenApply(results -> {
            var _ = databases.serveWaiters(caller);
            return !(results.getFirst().reply() instanceof Reply.Failed);
        });
    }

    private void sweepIfDue() {
        if (isStopped) {
            return;
        }
        Set<Long> before = present;
        present = members.view().get().map(PendingPops::presentIn).orElse(before);
        if (!present.containsAll(before)) {
            dueSweeps.set(SWEEPS);
        }
        if (!present.isEmpty() && (dueSweeps.getAndUpdate(due -> Math.max(0, due - 1)) > 0 || isQuietSweepDue())) {
            var _ = new Sweep().run().whenComplete((_, _) -> start());
        } else {
            scheduler.scheduleTick(this::sweepIfDue, PAUSE_NANOS);
        }
    }

    private boolean isQuietSweepDue() {
        return ++pauses % QUIET_PAUSES == 0
                || (pauses % PAUSES_OF_FIRST_NODE == 0
                        && members.view().get().filter(this::isFirstOfRegion).isPresent());
    }

    private boolean isFirstOfRegion(ClusterView view) {
        return view.agreement()
                .flatMap(agreed -> agreed.nodes().stream()
                        .filter(each -> present.contains(hashOf(each))
                                && agreed.regionOf(each).equals(agreed.regionOf(view.self())))
                        .findFirst())
                .equals(Optional.of(view.self()));
    }

    /** The members that may still end their pops. Those of other regions always may: they go on during a cut. */
    private static Set<Long> presentIn(ClusterView view) {
        Set<Long> hashes = new TreeSet<>();
        view.agreement()
                .filter(agreed -> agreed.numberOf(view.self()).isPresent())
                .ifPresent(agreed -> agreed.nodes().stream()
                        .filter(each -> view.member(each).filter(Member::isLive).isPresent()
                                || !agreed.regionOf(each).equals(agreed.regionOf(view.self())))
                        .forEach(each -> hashes.add(hashOf(each))));
        return hashes;
    }

    private static long hashOf(NodeId member) {
        return Hashing.murmur3_128()
                .hashString(member.name(), StandardCharsets.UTF_8)
                .asLong();
    }

    private final class Sweep {
        private final Map<Bytes, Integer> absent = new HashMap<>();
        private final List<PopRow> due = new ArrayList<>();

        CompletionStage<Void> run() {
            return all().thenAccept(found -> found.stream().filter(this::isDue).forEach(due::add))
                    .handle((_, thrown) -> againUnless(thrown == null))
                    .thenComposeAsync(_ -> undoDue(), scheduler::execute);
        }

        private boolean isDue(PopRow pop) {
            long taker = ByteBuffer.wrap(pop.token().array()).getLong();
            if (taker == node) {
                return !open.containsKey(pop.token());
            }
            return !present.contains(taker)
                    && againUnless(absent.computeIfAbsent(pop.token(), token -> absences.getOrDefault(token, 0) + 1)
                            >= SWEEPS);
        }

        /** The pop that came last is undone first, so that a list gets its order back. */
        private CompletionStage<Void> undoDue() {
            absences = absent;
            Iterator<PopRow> rest = due.reversed().iterator();
            return Requester.repeat(() -> rest.hasNext() && !isStopped
                    ? PendingPops.this.run(rest.next(), false, scheduler).thenApply(isDone -> {
                        againUnless(isDone);
                        return true;
                    })
                    : CompletableFuture.completedFuture(false));
        }

        private boolean againUnless(boolean isDone) {
            if (!isDone) {
                dueSweeps.compareAndSet(0, 1);
            }
            return isDone;
        }
    }
}
