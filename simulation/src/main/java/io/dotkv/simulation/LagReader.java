package io.dotkv.simulation;

import io.dotkv.replication.api.RegionLag;
import io.dotkv.simulation.machine.SimulatedNode;

/** Asks the nodes of a run with regions for the lag, one after the other, and tells the invariants. */
final class LagReader {
    private static final long INTERVAL_NANOS = 130 * World.MILLI;

    private final World world;
    private int turn;

    LagReader(World world) {
        this.world = world;
    }

    void begin() {
        world.time().schedule(this::ask, INTERVAL_NANOS);
    }

    private void ask() {
        SimulatedNode node = world.nodes().get(turn++ % world.nodes().size());
        if (node.isUp() && node.isMember()) {
            long nowNanos = world.time().monotonicNanos();
            for (RegionLag lag : node.replication().admin().regionLags()) {
                world.invariants().tell((invariant, verdict) -> invariant.reported(node, lag, nowNanos, verdict));
            }
        }
        begin();
    }
}
