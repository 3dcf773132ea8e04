package io.dotkv.storage.local;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.assigned.ShardCall;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.collection.calls.CommandPauses;
import io.dotkv.storage.commit.BatchWaits;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.EpochAcceptor;
import io.dotkv.storage.replica.Replica;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Answers each {@link HomeCall.Pin}, and keeps the pins for the pulls of their backups. A pin keeps old rows alive, so
 * it ends if it is not kept, and if the engine becomes full. Any thread.
 */
final class Pins {
    private static final int MAX_ATTEMPTS = 4;
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Ticks are not counted while the process is paused. */
    private static final int PAUSED_TICKS = 10;

    private static final int KEPT_TICKS = 120;

    private final Engine engine;
    private final StagedPrograms programs;
    private final BatchWaits waits;
    private final CommandPauses pauses;
    private final StoragePorts environment;
    private final RandomSource random;
    private final Map<Long, Attempt> attempts = new LinkedHashMap<>();
    private boolean isTicking;
    private boolean isClosed;

    /** A snapshot that stays open until its attempt and all its readers have {@linkplain #close closed} it. */
    static final class Pin {
        final ShardSnapshot rows;
        final long wallMillis;
        private final long serial;
        private final boolean wasFull;
        private final AtomicInteger users = new AtomicInteger(1);

        private Pin(ShardSnapshot rows, long wallMillis, long serial, boolean wasFull) {
            this.rows = rows;
            this.wallMillis = wallMillis;
            this.serial = serial;
            this.wasFull = wasFull;
        }

        void close() {
            if (users.decrementAndGet() == 0) {
                rows.snapshot().close();
            }
        }
    }

    private static final class Attempt {
        final CommandPauses.Pause pause;

        @Nullable
        Pin pin;

        /** Counts the writes that have outdated a pin, also one that was still being taken. */
        int version;

        int ticksLeft = PAUSED_TICKS;
        boolean isKept;

        Attempt(CommandPauses.Pause pause) {
            this.pause = pause;
        }

        void dropPin() {
            version++;
            if (pin != null) {
                pin.close();
                pin = null;
            }
        }
    }

    Pins(Engine engine, StagedPrograms programs, BatchWaits waits, CommandPauses pauses, StoragePorts environment) {
        this.engine = engine;
        this.programs = programs;
        this.waits = waits;
        this.pauses = pauses;
        this.environment = environment;
        this.random = environment.random().fork();
    }

    CompletionStage<Outcome<HomeCall.PinAnswer>> call(StorageState state, HomeCall.Pin call) {
        return switch (call.step()) {
            case PAUSE -> pause(state, call);
            case KEEP -> CompletableFuture.completedFuture(Outcome.done(keep(call)));
            case RELEASE -> {
                end(call.id());
                yield CompletableFuture.completedFuture(Outcome.done(HomeCall.PinAnswer.NONE));
            }
        };
    }

    private CompletionStage<Outcome<HomeCall.PinAnswer>> pause(StorageState state, HomeCall.Pin call) {
        Set<Long> holders = new LinkedHashSet<>();
        Refusal refusal = refusalOf(state, call, holders);
        if (refusal != null) {
            return CompletableFuture.completedFuture(Outcome.refused(refusal));
        }
        Attempt attempt;
        int version;
        synchronized (this) {
            attempt = attemptOf(call.id());
            if (attempt == null) {
                return CompletableFuture.completedFuture(
                        Outcome.refused(state.refuseHere(Refusal.Reason.OVERLOADED, "too many backups run at once")));
            } else if (!attempt.isKept) {
                attempt.ticksLeft = PAUSED_TICKS;
                attempt.pause.renew(call.passing());
                if (attempt.pause.takeWritten()) {
                    attempt.dropPin();
                }
            }
            version = attempt.version;
            if (attempt.pin != null || !isIdle(state, call)) {
                return CompletableFuture.completedFuture(Outcome.done(new HomeCall.PinAnswer(
                        attempt.pin == null ? 0 : attempt.pin.serial,
                        holders.stream().limit(HomeCall.Pin.MAX_PASSING).toList(),
                        List.of())));
            }
        }
        return CommandPauses.barrier(state).thenCompose(isDurable -> {
            ShardCall<HomeCall.PinAnswer> round = ShardCall.reading(
                    state,
                    () -> Outcome.done(
                            isDurable && isIdle(state, call) && refusalOf(state, call, new LinkedHashSet<>()) == null
                                    ? take(state, call, attempt, version)
                                    : HomeCall.PinAnswer.NONE));
            programs.rounds().insist(round);
            return round.answer();
        });
    }

    /** Null if the storage is the home of the partitions, and has no long program. Collects the holders of latches. */
    private @Nullable Refusal refusalOf(StorageState state, HomeCall.Pin call, Set<Long> holders) {
        Clock clock = environment.clock();
        int own = state.assignment().nodeNumber();
        for (Map.Entry<PartitionId, HomeEpoch> each : call.epochs().entrySet()) {
            Replica replica = state.replicaOf(each.getKey());
            if (replica == null || replica.isAbandoned()) {
                return state.notHeld(each.getKey());
            } else if (replica.isStaleAt(call.placement())) {
                return state.stale(call.placement(), replica.reading().placement());
            } else if (!replica.reading().votesLocally() || !state.isSource(replica)) {
                return state.notVoting(each.getKey());
            }
            boolean isElected = !each.getValue().isNone();
            if (isElected && replica.epochs().gateFor(each.getValue(), own, clock) != EpochAcceptor.Gate.OPEN) {
                return state.homeMoves();
            } else if (isElected && !replica.hasRecovered(own, clock)) {
                return state.recovers();
            }
        }
        for (Replica replica : state.held()) {
            AtomicLong oldestNanos = new AtomicLong();
            replica.holds().latches().forEachHolder(clock.monotonicNanos(), (holder, heldNanos) -> {
                holders.add(holder);
                oldestNanos.accumulateAndGet(heldNanos, Math::max);
            });
            if (oldestNanos.get() > HomeCall.Pin.PROGRAM_NANOS) {
                return state.awaitsProgram(replica.partition());
            }
        }
        return null;
    }

    private boolean isIdle(StorageState state, HomeCall.Pin call) {
        return state.held().stream()
                        .noneMatch(replica -> replica.holds().latches().isAnyHeld())
                && programs.areNone()
                && !waits.hideAnyOf(call.epochs().keySet());
    }

    /** Between two batches of all shards. */
    private synchronized HomeCall.PinAnswer take(StorageState state, HomeCall.Pin call, Attempt attempt, int version) {
        if (attempt.version != version || attempt.pin != null || attempt.isKept) {
            return HomeCall.PinAnswer.NONE;
        }
        List<Replica> replicas = call.epochs().keySet().stream()
                .map(partition -> Objects.requireNonNull(state.replicaOf(partition)))
                .toList();
        attempt.pin = new Pin(
                ShardSnapshot.of(engine, replicas),
                environment.clock().wallMillis(),
                random.nextLong() | 1,
                engine.whyFull() != null);
        return new HomeCall.PinAnswer(attempt.pin.serial, List.of(), List.of());
    }

    private synchronized HomeCall.PinAnswer keep(HomeCall.Pin call) {
        Attempt attempt = attempts.get(call.id());
        if (attempt == null || attempt.pin == null) {
            end(call.id());
            return HomeCall.PinAnswer.NONE;
        }
        attempt.pause.end();
        attempt.isKept = true;
        attempt.ticksLeft = KEPT_TICKS;
        List<PartitionClock> clocks = new ArrayList<>();
        attempt.pin.rows.readings().forEach((replica, reading) -> {
            if (call.epochs().containsKey(replica.partition())) {
                clocks.add(new PartitionClock(replica.partition(), reading.clock(), "pin", true, List.of()));
            }
        });
        return new HomeCall.PinAnswer(attempt.pin.serial, List.of(), clocks);
    }

    /** The pin that is kept under an id, which the caller has to close; null if there is none. */
    synchronized @Nullable Pin open(long id) {
        Attempt attempt = attempts.get(id);
        if (attempt == null || !attempt.isKept || attempt.pin == null) {
            return null;
        }
        attempt.pin.users.incrementAndGet();
        return attempt.pin;
    }

    private @Nullable Attempt attemptOf(long id) {
        if (!attempts.containsKey(id) && attempts.size() < MAX_ATTEMPTS && !isClosed) {
            attempts.put(id, new Attempt(pauses.begin()));
            tickLater();
        }
        return attempts.get(id);
    }

    private synchronized void end(long id) {
        Attempt attempt = attempts.remove(id);
        if (attempt != null) {
            attempt.pause.end();
            attempt.dropPin();
        }
    }

    private void tickLater() {
        if (!isTicking && !attempts.isEmpty()) {
            isTicking = true;
            environment.workers().timer().schedule(this::tick, TICK_NANOS);
        }
    }

    private synchronized void tick() {
        boolean isFull = !attempts.isEmpty() && engine.whyFull() != null;
        new LinkedHashMap<>(attempts).forEach((id, attempt) -> {
            if (--attempt.ticksLeft < 0 || (isFull && attempt.pin != null && !attempt.pin.wasFull)) {
                end(id);
            }
        });
        isTicking = false;
        tickLater();
    }

    synchronized void close() {
        isClosed = true;
        List.copyOf(attempts.keySet()).forEach(this::end);
    }
}
