package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.MILLI;

import io.dotkv.kernel.NodeId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A machine, with its disk, its cables and its present process. */
final class ModelNode {
    final int number;
    final TakeoverWorld world;
    ModelDisk disk = ModelDisk.EMPTY;
    ModelDisk copy = ModelDisk.EMPTY;

    @Nullable
    ModelProcess process;

    /** When messages to each node, by its number, are held up. */
    final Span[] cuts = new Span[8];

    /** Whether all calls about batches from other nodes are lost. */
    boolean isDeaf;

    boolean straggles;
    Span pause = Span.NEVER;

    record Span(long fromNanos, long untilNanos) {
        static final Span NEVER = new Span(0, 0);

        boolean hasLasted(long nanos, long nowNanos) {
            return nowNanos >= fromNanos + nanos && nowNanos < untilNanos;
        }
    }

    ModelNode(int number, TakeoverWorld world) {
        this.number = number;
        this.world = world;
        Arrays.fill(cuts, Span.NEVER);
    }

    NodeId name() {
        return new NodeId("n" + number);
    }

    void start() {
        if (process == null) {
            world.trace(() -> name() + " starts");
            process = new ModelProcess(this);
            process.start();
        }
    }

    /** Ends the process, with or without the writes that it has not synced. */
    void kill() {
        ModelProcess killed = process;
        if (killed != null) {
            world.trace(() -> name() + " is killed");
            process = null;
            pause = Span.NEVER;
            disk = world.odds.oneIn(3) ? killed.storage.snapshot() : disk;
            killed.end();
        }
    }

    /** @param sleeps whether the monotonic clock stands still meanwhile */
    void pause(long nanos, boolean sleeps) {
        if (process != null && !isPaused()) {
            world.trace(() -> name() + " pauses for " + nanos / MILLI + " ms");
            pause = new Span(world.nowNanos(), world.nowNanos() + nanos);
            process.scheduler.pause(nanos);
            process.sleptNanos += sleeps ? nanos : 0;
        }
    }

    boolean isPaused() {
        return pause.hasLasted(0, world.nowNanos());
    }

    void cutTo(ModelNode other, long nanos) {
        if (other.number != number) {
            world.trace(() -> name() + " does not reach " + other.name() + " for " + nanos / MILLI + " ms");
            cuts[other.number] = new Span(world.nowNanos(), world.nowNanos() + nanos);
        }
    }
}
