package io.dotkv.storage.local;

import com.google.common.collect.Maps;
import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.DatabaseSize;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.ExpiryListener;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.JobKind;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowListener;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.StorageFullness;
import io.dotkv.storage.api.StorageOverview;
import io.dotkv.storage.api.StorageStatistics;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.assigned.ReplicaWrites;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.cache.Caches;
import io.dotkv.storage.collection.calls.CommandCalls;
import io.dotkv.storage.collection.calls.FlushCall;
import io.dotkv.storage.commit.BatchCalls;
import io.dotkv.storage.commit.BatchPorts;
import io.dotkv.storage.commit.BatchWaits;
import io.dotkv.storage.commit.HeldBatches;
import io.dotkv.storage.commit.ReadRows;
import io.dotkv.storage.commit.SegmentCalls;
import io.dotkv.storage.expiry.ExpirySweep;
import io.dotkv.storage.feed.watch.FeedReads;
import io.dotkv.storage.hint.HintStore;
import io.dotkv.storage.identity.IdentityStore;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.ports.Workers;
import io.dotkv.storage.program.ExportCheck;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.write.FarConflictTally;
import io.dotkv.storage.shard.ChangeSignal;
import io.dotkv.storage.shard.EngineHealth;
import io.dotkv.storage.shard.JointRounds;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.ShardDriver;
import io.dotkv.storage.strict.calls.PaxosCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The local storage layer. Shards write the replicas, and any thread can read them.
 *
 * <p>Reads of rows in memory are answered on the caller's thread and never wait behind writes. A few reader threads
 * read the rows on disk. Writes wait in the bounded queue of their shard. The {@link Workers} provide the threads of
 * shards and readers.
 */
public final class LocalStorage implements Storage {
    private static final int DAMAGED_AT_ONCE = 1_000;
    private static final Refusal UNASSIGNED =
            new Refusal(Refusal.Reason.NO_ACTOR, 0, "this storage has no assignment to a node and cluster yet");

    private final Engine engine;
    private final StorageSettings settings;
    private final StoragePorts environment;
    private final EngineHealth engineHealth;
    private final List<Shard> shards = new ArrayList<>();
    private final JointRounds rounds;
    private final StagedPrograms programs;
    private final HeldBatches held;
    private final MutateTask.Shared mutations;
    private final PossibleLoss loss;
    private final AssignedReplicas assigned;
    private final ReplicaWrites writes;
    private final FarConflictTally farConflicts = new FarConflictTally();
    private final ReadWorkers readers;
    private final RowReaders rowReaders;
    private final RowReads rowReads;
    private final SnapshotReads snapshotReads;
    private final Pins pins;
    private final PeriodicWork periodic;
    private final SkewEstimate skew = new SkewEstimate();
    private final CopyGate copies;
    private final HintStore hints;
    private final HintCalls hintCalls;
    private final PaxosCalls paxos;
    private final RoomCheck room;
    private final Caches caches;
    private final CommandCalls commands;
    private final BatchCalls batches;
    private final BatchWaits waits;
    private final SegmentCalls segments;
    private final Quarantine quarantine = new Quarantine();
    private final ChangeSignal signal = new ChangeSignal();
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * Takes over the engine, and closes it when the storage is closed.
     *
     * @throws EngineException if the engine's data and the stored identity do not belong together, or cannot be
     *     understood. The message says what to do, and the engine is closed
     */
    public LocalStorage(Engine engine, IdentityStore identities, StorageSettings settings, StoragePorts environment) {
        try {
            StartupCheck.check(engine, identities);
        } catch (EngineException e) {
            engine.close();
            throw e;
        }
        this.engine = engine;
        this.settings = settings;
        this.environment = environment;
        this.engineHealth = new EngineHealth(engine, environment.fatal());
        for (int index = 0; index < settings.threads().shards(); index++) {
            ShardDriver driver = environment.workers().shardDriver("dotkv-shard-" + index);
            shards.add(new Shard(engine, settings.shards(), engineHealth, environment.clock(), driver));
            shards.getLast().onDamage(quarantine::note);
            shards.getLast().onChange(signal::fire);
        }
        this.readers =
                new ReadWorkers(environment.workers().readers(settings.threads().readers()));
        this.rowReaders = new RowReaders(engine, environment.workers(), settings, readers);
        this.rounds = new JointRounds(shards, settings.shards(), engineHealth);
        this.programs = new StagedPrograms(
                engine, engineHealth, rounds, environment.workers().timer(), settings.uncommittedBytes());
        this.mutations = new MutateTask.Shared(quarantine, programs.holders());
        this.loss = new PossibleLoss(engine);
        ReplicaOpener opener = new ReplicaOpener(engine, settings, environment.random(), identities.isAccepted(), loss);

        this.assigned = new AssignedReplicas(
                identities,
                new StartupCheck(engine, identities, settings, environment, engineHealth),
                opener,
                shards,
                loss);
        this.held = new HeldBatches(
                engine,
                engineHealth,
                environment.clock(),
                environment.workers().timer(),
                new HeldBatches.Size(shards.size(), settings.uncommittedBytes()));
        BatchPorts ofBatches = new BatchPorts(
                held,
                programs,
                quarantine,
                assigned::state,
                environment.clock(),
                environment.workers().timer());
        this.batches = new BatchCalls(ofBatches);
        this.waits = new BatchWaits(ofBatches);
        this.segments = new SegmentCalls(held);
        programs.holders().awaitBatches(held::applierOf);
        programs.alsoCount(held::ownBytes);
        opener.onOpen(replica -> {
            replica.maintenance()
                    .awaitBatches(
                            () -> held.unappliedOrigins(replica.partition()), () -> held.hidesOld(replica.partition()));
            replica.rollbackLog().alsoCover(programs::isUndecided, () -> programs.isStuckAt(replica));
            replica.countConflictsIn(farConflicts);
            replica.expiry().readAheadBy(keys -> rowReaders.fetches().readAhead(keys, _ -> replica.partition()));
        });
        this.writes = new ReplicaWrites(quarantine, environment.clock(), programs);
        this.copies = new CopyGate(environment.clock(), environment.workers().timer());
        this.hints = new HintStore(engine, engineHealth, settings.maxHintBytes());
        this.hintCalls = new HintCalls(hints, engineHealth, environment.clock());
        this.rowReads = new RowReads(readers, quarantine, programs.holders(), closed::get);
        this.snapshotReads = new SnapshotReads(engine, readers, environment, quarantine, opener.released());
        this.paxos = new PaxosCalls(this::read, quarantine, opener.released()::contains);
        this.room = new RoomCheck(engine, this::queuedBytes);
        this.caches =
                new Caches(engine, environment.clock(), settings.replicas().summaryBytes());
        this.commands = new CommandCalls(ofBatches, batches.home(), room::isLeft, caches);
        this.pins = new Pins(engine, programs, waits, commands.pauses(), environment);
        programs.start();
        if (!held.start()) {
            opener.distrustDisk();
        }
        shards.forEach(Shard::start);
        this.periodic = new PeriodicWork(environment, engineHealth, assigned, loss, readers);
        periodic.start(settings, room);
    }

    @Override
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        StorageState present = assigned.state();
        Refusal full = present == null || closed.get() ? null : room.refusal(present, call);
        if (full != null) {
            if (call instanceof BatchCall.Replicate news) {
                batches.takeNews(news);
            }
            return refused(full);
        }
        return switch (call) {
            case Requests.Read it -> it.answeredBy(read(it));
            case Requests.Apply it -> {
                copies.request();
                caches.wrote(it.delta());
                rowReaders.readAhead(present, it.delta());
                yield it.answeredBy(unlessClosed(state -> writes.apply(state, it)));
            }
            case BatchCall.FetchSegments it -> it.answeredBy(byReader(state -> segments.fetch(state, it)));
            case BatchCall.StoreSegments it ->
                it.answeredBy(byReader(state -> segments.store(state, it, caches::wrote)));
            case BatchCall<R> it -> {
                if (it instanceof BatchCall.Replicate replicate && replicate.batch() != null) {
                    expect(present, replicate.batch().writes());
                }
                yield unlessClosed(state -> batches.call(state, it));
            }
            case Requests.ApplyAll it -> {
                expect(present, it.writes().all());
                yield it.answeredBy(unlessClosed(state -> writes.applyAll(state, it)));
            }
            case Requests.Paxos it -> {
                copies.request();
                yield it.answeredBy(unlessClosed(state -> paxos.call(state, it.call())));
            }
            case Requests.Execute it -> {
                copies.request();
                yield it.answeredBy(execute(it));
            }
            case HomeCall.FindRemains it ->
                it.answeredBy(waits.read(
                        row -> RuleState.databaseOf(row) == it.database(),
                        it.deadlineNanos(),
                        () -> byReader(
                                state -> new RemainsSearch(engine, programs, hints, assigned, environment.clock())
                                        .find(state, it))));
            case HomeCall.FindFewKeys it ->
                it.answeredBy(waits.read(
                        row -> it.databases().contains(RuleState.databaseOf(row)),
                        it.deadlineNanos(),
                        () -> byReader(state -> new FewKeysSearch(engine, state, environment.clock()).find(it))));
            case HomeCall.Pin it -> it.answeredBy(unlessClosed(state -> pins.call(state, it)));
            case HomeCall<R> it -> {
                // The self-check of a peer is no request.
                if (!(it instanceof HomeCall.CheckLatches check
                        && check.partitions().isEmpty())) {
                    copies.request();
                }
                yield unlessClosed(state -> commands.call(state, it));
            }
            case Requests.Assume it -> it.answeredBy(assume(it.assignment()));
            case Requests.DueGroups it -> it.answeredBy(answer(state -> done(paxos.dueGroups(state))));
            case Requests.Changes it -> it.answeredBy(changes(it));
            case Requests.Scan it -> it.answeredBy(page(it));
            case Requests.Clocks it ->
                it.answeredBy(after(
                        it.partitions().isEmpty() ? waits.briefly(_ -> true) : null,
                        () -> answer(state -> done(state.clocks(it.partitions())))));
            case Requests.Absorb it ->
                it.answeredBy(it.message() instanceof PullMessage.End end ? absorbEnd(end) : absorb(it.message()));
            case Requests.Digest it -> it.answeredBy(answer(state -> snapshotReads.digest(state, it)));
            case Requests.Damaged it -> it.answeredBy(done(quarantine.first(DAMAGED_AT_ONCE)));
            case Requests.FindWrite it ->
                it.answeredBy(waits.read(
                        new ReadRows.Single(it.key()),
                        it.deadlineNanos(),
                        () -> unlessClosed(state -> writes.find(state, it, rowReaders.fetches()))));
            case Requests.Mend it -> it.answeredBy(unlessClosed(state -> writes.mend(state, it)));
            case Requests.KeepHint it -> it.answeredBy(byReader(state -> hintCalls.keep(state, it)));
            case Requests.NextHints it -> it.answeredBy(byReader(state -> hintCalls.next(state, it)));
            case Requests.NoteIsolation it -> it.answeredBy(answer(state -> done(state.note(it.isolation()))));
            case Requests.FenceHints it ->
                it.answeredBy(byReader(_ -> Outcome.done(hints.fence(it.first()) + assigned.releasing())));
            case Requests.Fullness it ->
                it.answeredBy(byReader(_ -> Outcome.done(new StorageFullness(room.fullness(), caches.sizes()))));
            case Requests.ChooseVictims it ->
                it.answeredBy(byReader(state ->
                        Outcome.done(caches.choose(it, state.assignment().partitioning(), state::followsFarGap))));
            case Requests.Usage it ->
                it.answeredBy(byReader(state -> Outcome.done(StorageDescriber.usage(state, engine))));
            case Requests.Describe it -> it.answeredBy(describe());
        };
    }

    private void expect(@Nullable StorageState state, List<PackedWrites.Write> coming) {
        copies.request();
        for (PackedWrites.Write write : coming) {
            caches.wrote(write.delta());
            rowReaders.readAhead(state, write.delta());
        }
    }

    private CompletionStage<Outcome<RowPage>> page(Requests.Scan scan) {
        return waits.read(
                scan.placement() == 0 ? ReadRows.NONE : new ReadRows.Prefixed(scan.prefix()),
                scan.mayBeStale(),
                scan.deadlineNanos(),
                () -> answer(state -> snapshotReads.scan(state, scan, exportCheck(state))));
    }

    private CompletionStage<Outcome<List<Execution>>> flush(Requests.Execute call) {
        FlushCall.Runner runner = (steps, summary) ->
                unlessClosed(state -> commands.queue(state, steps, rowReaders.ofCommands(), summary));
        return unlessClosed(state -> new FlushCall(state, call, runner).start(this::page, exportCheck(state)));
    }

    /** Commands outside of epochs should see the commands that their client has run at the home just before. */
    private CompletionStage<Outcome<List<Execution>>> execute(Requests.Execute call) {
        if (PartitionFlush.is(call.requests().getFirst())) {
            return flush(call);
        }
        CompletionStage<?> wait =
                call.mode().epoch().isNone() && call.requests().getFirst() instanceof Command
                        ? waits.briefly(new ReadRows.OfCommands(call.requests()))
                        : null;
        return after(wait, () -> unlessClosed(state -> commands.call(state, call, rowReaders.ofCommands())));
    }

    private static <T> CompletionStage<T> after(@Nullable CompletionStage<?> wait, Supplier<CompletionStage<T>> work) {
        return wait == null ? work.get() : wait.thenCompose(_ -> work.get());
    }

    private CompletionStage<Outcome<AssignmentAck>> assume(Assignment assignment) {
        return readers.answer(() -> {
            try {
                Outcome<AssignmentAck> outcome = assigned.assume(assignment);
                if (outcome instanceof Outcome.Done) {
                    batches.agreed(assignment.retirements());
                    commands.assigned(
                            Objects.requireNonNull(assigned.state()),
                            assignment.retirements().version());
                }
                return outcome;
            } catch (DamagedDataException e) {
                // A replica cannot be opened; the next start rebuilds the files.
                engineHealth.fail(e);
                throw e;
            }
        });
    }

    /** The node that this storage works for. It is unknown before the first assignment, and never changes later. */
    public NodeIdentity identity() {
        StorageState state = assigned.state();
        return state == null
                ? NodeIdentity.UNKNOWN
                : new NodeIdentity(
                        state.assignment().clusterId(),
                        state.assignment().node().name());
    }

    /** Answers a request under the present state; refuses it while there is none. */
    private <T> CompletionStage<Outcome<T>> answer(Function<StorageState, CompletionStage<Outcome<T>>> work) {
        StorageState state = assigned.state();
        return state == null ? refused(UNASSIGNED) : work.apply(state);
    }

    private <T> CompletionStage<Outcome<T>> unlessClosed(Function<StorageState, CompletionStage<Outcome<T>>> work) {
        StorageState state = assigned.state();
        return state != null && closed.get() ? refused(state.stopping()) : answer(work);
    }

    private <T> CompletionStage<Outcome<T>> byReader(Function<StorageState, Outcome<T>> work) {
        return answer(state -> readers.answer(() -> work.apply(state)));
    }

    private CompletionStage<Outcome<Row>> read(Requests.Read request) {
        copies.request();
        return waits.read(
                new ReadRows.Single(request.key()),
                request.mayBeStale(),
                request.deadlineNanos(),
                () -> answer(state -> rowReads.read(state, request)));
    }

    @Override
    public void mutate(Requests.Mutate request, MutationListener listener) {
        copies.request();
        CompletionStage<?> wait = waits.briefly(new ReadRows.Single(request.key()));
        if (wait == null) {
            begin(request, listener);
        } else {
            var _ = wait.thenRun(() -> begin(request, listener));
        }
    }

    private void begin(Requests.Mutate request, MutationListener listener) {
        StorageState state = assigned.state();
        StorageState.Lookup lookup = state == null
                ? new StorageState.NotTaken(UNASSIGNED)
                : state.find(request.key(), request.placement(), Vote.needed(request.isLocal()));
        switch (lookup) {
            case StorageState.NotTaken(Refusal refusal) -> listener.ended(Outcome.refused(refusal));
            case StorageState.Found found -> {
                Actor actor = found.state().actor();
                Refusal full = closed.get() ? null : room.refusal(found.state(), request);
                if (closed.get()) {
                    listener.ended(Outcome.refused(found.state().stopping()));
                } else if (actor == null) {
                    listener.ended(Outcome.refused(found.state().withoutBoot()));
                } else if (full != null) {
                    listener.ended(Outcome.refused(full));
                } else {
                    caches.wrote(request.key(), request.mutation().sizeBytes());
                    rowReaders.submit(new MutateTask(found, actor, mutations, request, listener), found, request.key());
                }
            }
        }
    }

    private CompletionStage<Outcome<Integer>> absorbEnd(PullMessage.End end) {
        return answer(state -> batches.merge(state, end.partition(), end.terms())
                .thenCompose(merged -> merged instanceof Outcome.Done
                        ? absorb(end)
                        : CompletableFuture.completedFuture(merged.map(_ -> 0))));
    }

    private CompletionStage<Outcome<Integer>> absorb(PullMessage pulled) {
        return answer(state -> {
            PullMessage message = room.admitted(state, pulled);
            Replica replica = state.replicaOf(message.partition());
            if (replica == null || replica.reading().voting()) {
                return writes.absorb(state, message);
            }
            Supplier<CompletionStage<Outcome<Integer>>> work = () -> writes.absorb(state, message)
                    .whenComplete((outcome, failure) ->
                            copies.received(message, replica.reading().voting()));
            return message instanceof PullMessage.Rows
                    ? copies.absorb(work, state.isJoining(message.partition()))
                    : work.get();
        });
    }

    /**
     * Reads pages of a feed. A page is left out if it may show writes of an atomic program that was undone, or may
     * still be undone. The consumer of the feed then asks again.
     */
    private CompletionStage<Outcome<List<FeedPage>>> changes(Requests.Changes request) {
        return answer(state -> {
            ExportCheck check = exportCheck(state);
            return readChanges(request)
                    .thenCompose(outcome -> check.heldBack(request.positions().keySet(), false)
                            .thenApply(held -> outcome.map(pages -> pages.stream()
                                    .filter(page -> !held.contains(page.partition()))
                                    .toList())));
        });
    }

    private CompletionStage<Outcome<List<FeedPage>>> readChanges(Requests.Changes request) {
        return byReader(state -> state.actor() == null
                ? Outcome.refused(state.withoutBoot())
                : FeedReads.read(
                        state::replicaOf,
                        engine,
                        quarantine,
                        request,
                        environment.clock().wallMillis()));
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        if (request.pin() != 0) {
            return answer(state -> snapshotReads.pull(state, request, pins, copies.sending(request, taker)));
        }
        return answer(state -> waits.donate(state, request)
                .thenCompose(donation -> snapshotReads.pull(
                        state,
                        request,
                        exportCheck(state).withholding(donation.withheld()),
                        copies.sending(request, taker).compose(donation.stamp()))));
    }

    private ExportCheck exportCheck(StorageState state) {
        return new ExportCheck(programs, state::partitionOf, environment.clock());
    }

    private CompletionStage<Outcome<StorageDescription>> describe() {
        return readers.answer(() -> Outcome.done(StorageDescriber.describe(
                assigned.state(),
                engine,
                settings,
                environment.clock().monotonicNanos(),
                hints,
                farConflicts,
                new StorageDescription.Load(
                        copies.requests(), queued(), engine.freeBytes(), copies.transfers(), engine.room()),
                StorageDescriber.health(quarantine, engine, loss.sentence()))));
    }

    public CompletionStage<Outcome<StorageOverview>> overview(boolean withSizes) {
        return byReader(state -> Outcome.done(StorageDescriber.overview(
                state, engine, skew, withSizes, environment.clock().monotonicNanos())));
    }

    /** Statistics of the queues and refusals. They need no reader thread, so they are available under overload. */
    public StorageStatistics statistics() {
        StorageState state = assigned.state();
        List<ExpirySweep> sweeps = state == null
                ? List.of()
                : state.held().stream().map(Replica::expiry).toList();
        long nowMillis = environment.clock().wallMillis();
        return new StorageStatistics(
                shards.stream().map(Shard::queued).toList(),
                readers.queued() + rowReaders.queued(),
                Maps.toMap(List.of(Refusal.Reason.values()), assigned::refusals),
                sweeps.stream().mapToLong(ExpirySweep::expiredRows).sum(),
                sweeps.stream()
                        .mapToLong(each -> each.lagMillis(nowMillis))
                        .max()
                        .orElse(0),
                Maps.toMap(List.of(JobKind.values()), this::jobDelayNanos));
    }

    private long jobDelayNanos(JobKind kind) {
        return shards.stream()
                .mapToLong(shard -> shard.jobDelayNanos(kind))
                .max()
                .orElse(0);
    }

    /** Sets the listener that is told how many tasks each written batch has, on the thread of the batch's shard. */
    public void onCommit(IntConsumer listener) {
        shards.forEach(shard -> shard.onCommit(listener));
    }

    /** The heap of the writes that wait for a shard, or for the end of their program or batch. Takes no lock. */
    public long heldBytes() {
        return queuedBytes() + programs.heldBytes() + held.heldBytes();
    }

    private long queuedBytes() {
        return shards.stream().mapToLong(Shard::queuedBytes).sum();
    }

    /**
     * Sets the listener that is told of an unexpected exception on a reader thread. The caller of the read only sees an
     * unknown outcome.
     */
    public void onDefect(Consumer<RuntimeException> listener) {
        readers.onDefect(listener);
    }

    public void onRows(RowListener listener) {
        shards.forEach(shard -> shard.onRows(listener));
    }

    /** Whether a database exceeds this storage's part of its {@code maxmemory}, and no eviction can help. */
    public boolean isFull(int database) {
        return caches.isExhausted(database);
    }

    /**
     * Estimates the keys of the whole cluster from a bounded sample of the replicas here. The future fails if the
     * storage refuses the read.
     */
    public CompletionStage<List<DatabaseSize>> databases() {
        return byReader(state -> Outcome.done(StorageDescriber.databases(
                        state, engine, environment.clock().wallMillis())))
                .thenCompose(outcome -> outcome instanceof Outcome.Done(List<DatabaseSize> sizes)
                        ? CompletableFuture.completedFuture(sizes)
                        : CompletableFuture.failedFuture(new IllegalStateException(outcome.trouble())));
    }

    public void onExpiry(ExpiryListener listener) {
        shards.forEach(shard -> shard.onExpiry(listener));
    }

    private int queued() {
        return readers.queued()
                + rowReaders.queued()
                + rounds.queued()
                + shards.stream().mapToInt(Shard::queued).sum();
    }

    @Override
    public CompletionStage<?> nextChange() {
        return signal.next();
    }

    @Override
    public boolean isInProcess() {
        return true;
    }

    @Override
    public boolean isReachable() {
        return !closed.get();
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        periodic.stop();
        rowReaders.stop();
        assigned.close();
        boolean written = true;
        for (Shard shard : rounds.close()) {
            written &= shard.stop();
        }
        programs.close();
        batches.close();
        if (readers.stop()) {
            snapshotReads.stop();
        }
        pins.close();
        environment.workers().close();
        try {
            if (engineHealth.sync() && written) {
                assigned.cleanlyStopped();
            }
        } finally {
            engine.close();
        }
    }

    private static <T> CompletionStage<Outcome<T>> done(T value) {
        return CompletableFuture.completedFuture(Outcome.done(value));
    }

    private static <T> CompletionStage<Outcome<T>> refused(Refusal refusal) {
        return CompletableFuture.completedFuture(Outcome.refused(refusal));
    }
}
