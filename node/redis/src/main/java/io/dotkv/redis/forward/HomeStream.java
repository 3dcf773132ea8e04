package io.dotkv.redis.forward;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.redis.forward.ProgramOutcome.NotBegun;
import io.dotkv.redis.forward.ProgramStreams.Sender;
import io.dotkv.redis.session.EndedCall;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream to a home, and the programs that are under way on it. While the stream is in use, it pings the home and
 * checks that the home responds. When the stream breaks, each program that was sent ends as
 * {@link ProgramOutcome.Lost}.
 *
 * <p>The home answers a ping with a <i>pong</i>, which has a reading of the home's clock. A program is sent only within
 * half a second after a pong, and the home refuses to begin it later than one second after that reading. So a home that
 * hangs gets few programs. And when it wakes up, it does not begin programs that this node has long since reported as
 * lost.
 *
 * <p>Any thread. Nothing is sent or completed under the lock.
 */
final class HomeStream implements ProgramStreams.Receiver<FromHome> {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * After a ping has had no answer for this many ticks of the timer, programs that wait for the pong end as not
     * begun. Ticks are counted instead of time, so that a pause of this process does not make the home seem silent.
     */
    private static final int DOUBT_TICKS = 10;

    /**
     * After this many ticks without an answer to a ping, the stream is given up. It is given up earlier if the home's
     * storage, which this node calls apart from this stream, is unreachable or misses its heartbeats.
     */
    private static final int LOST_TICKS = 30;

    /** How long after a break no new stream to the home is opened. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeId home;
    private final ForwardingPorts ports;
    private final Clock clock;
    private final LinkedHashMap<Long, SentProgram> sent = new LinkedHashMap<>();
    private final List<SentProgram> unsent = new ArrayList<>();
    private volatile @Nullable Sender<ToHome> sender;
    private long lastId;

    /** The home's clock in the last pong. That pong lets programs be sent until {@link #freshUntilNanos}. */
    private long homeNanos;

    private long freshUntilNanos;

    private boolean isPinging;
    private int silentTicks;
    private boolean isTicking;
    private boolean wasUsed;
    private boolean isBroken;
    private long brokenNanos;

    private HomeStream(NodeId home, ForwardingPorts ports, Clock clock) {
        this.home = home;
        this.ports = ports;
        this.clock = clock;
        this.freshUntilNanos = clock.monotonicNanos();
    }

    static HomeStream open(NodeId home, ForwardingPorts ports, Clock clock) {
        HomeStream stream = new HomeStream(home, ports, clock);
        stream.sender = ports.streams().open(home, stream);
        if (stream.sender == null) {
            stream.broken();
        }
        return stream;
    }

    /** Whether this stream has been broken for so long that a new stream is to replace it. */
    synchronized boolean isOver() {
        return isBroken && clock.monotonicNanos() - brokenNanos >= PAUSE_NANOS;
    }

    /** Forwards a program. The future completes on any thread, and never fails. */
    CompletableFuture<ProgramOutcome> send(SentProgram pending) {
        boolean isBehind = sender != null && sender.isBehind();
        ToHome message;
        synchronized (this) {
            boolean isFresh = clock.monotonicNanos() - freshUntilNanos < 0;
            if (isBroken || silentTicks >= DOUBT_TICKS || (isFresh && isBehind)) {
                return CompletableFuture.completedFuture(NotBegun.UNABLE);
            } else if (isFresh) {
                message = depart(pending);
            } else {
                unsent.add(pending);
                message = ping();
            }
            wasUsed = true;
            if (!isTicking) {
                tickLater();
            }
        }
        transmit(message);
        return pending.outcome;
    }

    private ToHome depart(SentProgram pending) {
        sent.put(++lastId, pending);
        return new ToHome.Run(lastId, homeNanos + LATE_NANOS, pending.program);
    }

    /** The ping to send. Null if a ping is already under way. */
    private @Nullable ToHome ping() {
        ToHome ping = isPinging ? null : new ToHome.Ping();
        isPinging = true;
        return ping;
    }

    private void transmit(@Nullable ToHome message) {
        if (message != null) {
            Objects.requireNonNull(sender).send(message);
        }
    }

    private void tickLater() {
        isTicking = true;
        var _ = ports.timers().schedule(this::tick, TICK_NANOS);
    }

    private void tick() {
        boolean isLost = !ports.home().responds(home);
        List<SentProgram> givenUp;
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
        givenUp.forEach(pending -> pending.end(NotBegun.UNABLE));
        if (isLost) {
            broken();
            Objects.requireNonNull(sender).close();
        } else {
            transmit(ping);
        }
    }

    private List<SentProgram> takeUnsent() {
        List<SentProgram> taken = List.copyOf(unsent);
        unsent.clear();
        return taken;
    }

    @Override
    public void received(FromHome message) {
        switch (message) {
            case FromHome.Pong(long nanos) -> ponged(nanos).forEach(this::transmit);
            case FromHome.Relayed relayed -> relay(relayed);
            case FromHome.Calls(long id, List<EndedCall> calls) -> {
                SentProgram pending = heardOf(id);
                if (pending != null) {
                    calls.forEach(pending.onCall);
                }
            }
            case FromHome.AwaitRoom(long id) -> {
                SentProgram pending = heardOf(id);
                if (pending != null) {
                    var _ = pending.awaitRoom().thenRun(() -> transmit(new ToHome.Proceed(id)));
                }
            }
            case FromHome.Waive(long id) -> {
                SentProgram pending = heardOf(id);
                if (pending != null && pending.waive()) {
                    transmit(new ToHome.Waived(id));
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
        takeUnsent().forEach(pending -> runs.add(depart(pending)));
        return runs;
    }

    private synchronized @Nullable SentProgram heardOf(long id) {
        silentTicks = 0;
        return sent.get(id);
    }

    private void relay(FromHome.Relayed message) {
        SentProgram pending = heardOf(message.id());
        if (pending != null) {
            CompletionStage<?> room = pending.relay(message);
            if (message.kind() == FromHome.Relayed.Kind.AWAITED) {
                var _ = room.thenRun(() -> transmit(new ToHome.Proceed(message.id())));
            }
        }
    }

    private void end(FromHome.Ended ended) {
        SentProgram pending;
        synchronized (this) {
            silentTicks = 0;
            pending = sent.remove(ended.id());
            freshUntilNanos = ended.outcome() == NotBegun.LATE ? clock.monotonicNanos() : freshUntilNanos;
        }
        if (pending == null) {
            return;
        }
        try {
            ended.calls().forEach(pending.onCall);
        } finally {
            pending.end(ended.outcome());
        }
    }

    @Override
    public void broken() {
        List<SentProgram> lost;
        List<SentProgram> kept;
        synchronized (this) {
            brokenNanos = isBroken ? brokenNanos : clock.monotonicNanos();
            isBroken = true;
            lost = List.copyOf(sent.sequencedValues());
            sent.clear();
            kept = takeUnsent();
        }
        lost.forEach(pending -> pending.end(new ProgramOutcome.Lost()));
        kept.forEach(pending -> pending.end(NotBegun.UNABLE));
    }
}
