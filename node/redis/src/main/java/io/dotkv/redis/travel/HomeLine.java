package io.dotkv.redis.travel;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.redis.session.EndedCall;
import io.dotkv.redis.travel.ProgramLines.Outlet;
import io.dotkv.redis.travel.ProgramOutcome.NotBegun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One line to a home, and the programs that are under way on it. While it is in use, it pings the home and looks
 * whether that responds. When it breaks, all programs that were sent are lost.
 *
 * <p>A program is sent only shortly after a pong, and may begin only until the home's clock is a second past that pong.
 * So few programs are sent to a home that hangs, and none begins there after this node has found the home silent.
 *
 * <p>Any thread. Nothing is sent or completed under the lock.
 */
final class HomeLine implements ProgramLines.Inlet<FromHome> {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * After this many ticks without an answer, programs stop waiting for a pong. No ticks pass while this process is
     * paused.
     */
    private static final int DOUBT_TICKS = 10;

    /** After this many ticks without an answer, the line is given up, even if the home's storage responds. */
    private static final int LOST_TICKS = 30;

    /** The time for which a broken line is not replaced. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeId home;
    private final TravelPorts ports;
    private final Clock clock;
    private final LinkedHashMap<Long, Trip> sent = new LinkedHashMap<>();
    private final List<Trip> unsent = new ArrayList<>();
    private volatile @Nullable Outlet<ToHome> outlet;
    private long lastId;

    /** The last pong: the home's clock in it, and until when programs are sent under it. */
    private long homeNanos;

    private long freshUntilNanos;

    private boolean isPinging;
    private int silentTicks;
    private boolean isTicking;
    private boolean wasUsed;
    private boolean isBroken;
    private long brokenNanos;

    private static final class Trip {
        final TravellingProgram program;
        final Consumer<EndedCall> onCall;
        final CompletableFuture<ProgramOutcome> outcome = new CompletableFuture<>();

        /** Ends when the bus has room after the program's messages. Null if it has published none. */
        @Nullable
        CompletableFuture<?> room;

        Trip(TravellingProgram program, Consumer<EndedCall> onCall) {
            this.program = program;
            this.onCall = onCall;
        }
    }

    private HomeLine(NodeId home, TravelPorts ports, Clock clock) {
        this.home = home;
        this.ports = ports;
        this.clock = clock;
        this.freshUntilNanos = clock.monotonicNanos();
    }

    static HomeLine open(NodeId home, TravelPorts ports, Clock clock) {
        HomeLine line = new HomeLine(home, ports, clock);
        line.outlet = ports.lines().open(home, line);
        if (line.outlet == null) {
            line.broken();
        }
        return line;
    }

    /** Whether another line is to take its place. */
    synchronized boolean isOver() {
        return isBroken && clock.monotonicNanos() - brokenNanos >= PAUSE_NANOS;
    }

    /**
     * The future completes on any thread, and never fails.
     *
     * @param onCall is told of the commands of the program before that, on any thread
     */
    CompletableFuture<ProgramOutcome> send(TravellingProgram program, Consumer<EndedCall> onCall) {
        Trip trip = new Trip(program, onCall);
        boolean isBehind = outlet != null && outlet.isBehind();
        ToHome message;
        synchronized (this) {
            boolean isFresh = clock.monotonicNanos() - freshUntilNanos < 0;
            if (isBroken || silentTicks >= DOUBT_TICKS || (isFresh && isBehind)) {
                return CompletableFuture.completedFuture(NotBegun.UNABLE);
            } else if (isFresh) {
                message = depart(trip);
            } else {
                unsent.add(trip);
                message = ping();
            }
            wasUsed = true;
            if (!isTicking) {
                tickLater();
            }
        }
        transmit(message);
        return trip.outcome;
    }

    private ToHome depart(Trip trip) {
        sent.put(++lastId, trip);
        return new ToHome.Run(lastId, homeNanos + LATE_NANOS, trip.program);
    }

    /** The ping to send. Null if a ping is already under way. */
    private @Nullable ToHome ping() {
        ToHome ping = isPinging ? null : new ToHome.Ping();
        isPinging = true;
        return ping;
    }

    private void transmit(@Nullable ToHome message) {
        if (message != null) {
            Objects.requireNonNull(outlet).send(message);
        }
    }

    private void tickLater() {
        isTicking = true;
        var _ = ports.timers().schedule(this::tick, TICK_NANOS);
    }

    private void tick() {
        boolean isLost = !ports.home().responds(home);
        List<Trip> givenUp;
        ToHome ping;
        synchronized (this) {
            isTicking = false;
            if (isBroken || !(wasUsed || isPinging || !sent.isEmpty())) {
                return;
            }
            wasUsed = false;
            silentTicks = isPinging ? silentTicks + 1 : 0;
            isLost |= silentTicks >= LOST_TICKS;
            givenUp = silentTicks >= DOUBT_TICKS ? takeUnsent() : List.of();
            ping = ping();
            tickLater();
        }
        givenUp.forEach(trip -> trip.outcome.complete(NotBegun.UNABLE));
        if (isLost) {
            broken();
            Objects.requireNonNull(outlet).close();
        } else {
            transmit(ping);
        }
    }

    private List<Trip> takeUnsent() {
        List<Trip> taken = List.copyOf(unsent);
        unsent.clear();
        return taken;
    }

    @Override
    public void received(FromHome message) {
        switch (message) {
            case FromHome.Pong(long nanos) -> ponged(nanos).forEach(this::transmit);
            case FromHome.Relayed relayed -> relay(relayed);
            case FromHome.Calls(long id, List<EndedCall> calls) -> {
                Trip trip = heardOf(id);
                if (trip != null) {
                    calls.forEach(trip.onCall);
                }
            }
            case FromHome.Ended ended -> end(ended);
        }
    }

    private synchronized List<ToHome> ponged(long nanos) {
        homeNanos = nanos;
        freshUntilNanos = clock.monotonicNanos() + FRESH_NANOS;
        isPinging = false;
        silentTicks = 0;
        List<ToHome> runs = new ArrayList<>();
        takeUnsent().forEach(trip -> runs.add(depart(trip)));
        return runs;
    }

    private synchronized @Nullable Trip heardOf(long id) {
        silentTicks = 0;
        return sent.get(id);
    }

    private void relay(FromHome.Relayed message) {
        Trip trip = heardOf(message.id());
        Bus bus = ports.bus();
        if (trip == null || bus == null) {
            return;
        }
        if (message.topic().equals(Topic.MONITOR)) {
            bus.stream(message.topic(), message.payload());
        } else if (message.kind() == FromHome.Relayed.Kind.NOTIFICATION) {
            var _ = bus.publish(message.topic(), message.payload());
        } else {
            CompletableFuture<?> room =
                    bus.publishAccepted(message.topic(), message.payload()).room();
            trip.room = trip.room == null || trip.room.isDone() ? room : CompletableFuture.allOf(trip.room, room);
            if (message.kind() == FromHome.Relayed.Kind.AWAITED) {
                var _ = trip.room.thenRun(() -> transmit(new ToHome.Proceed(message.id())));
            }
        }
    }

    private void end(FromHome.Ended ended) {
        Trip trip;
        synchronized (this) {
            silentTicks = 0;
            trip = sent.remove(ended.id());
            freshUntilNanos = ended.outcome() == NotBegun.LATE ? clock.monotonicNanos() : freshUntilNanos;
        }
        if (trip == null) {
            return;
        }
        try {
            ended.calls().forEach(trip.onCall);
        } finally {
            if (trip.room == null) {
                trip.outcome.complete(ended.outcome());
            } else {
                var _ = trip.room.thenRun(() -> trip.outcome.complete(ended.outcome()));
            }
        }
    }

    @Override
    public void broken() {
        List<Trip> lost;
        List<Trip> kept;
        synchronized (this) {
            brokenNanos = isBroken ? brokenNanos : clock.monotonicNanos();
            isBroken = true;
            lost = List.copyOf(sent.sequencedValues());
            sent.clear();
            kept = takeUnsent();
        }
        lost.forEach(trip -> trip.outcome.complete(new ProgramOutcome.Lost()));
        kept.forEach(trip -> trip.outcome.complete(NotBegun.UNABLE));
    }
}
