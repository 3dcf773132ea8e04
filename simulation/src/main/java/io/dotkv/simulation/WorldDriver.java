package io.dotkv.simulation;

import io.dotkv.cluster.api.state.AcceptorReplacement;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.Excuses;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.history.Violation;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.simulation.invariant.data.ReplacedWritesStayAway;
import io.dotkv.simulation.invariant.data.ReplicasAreEqual;
import io.dotkv.simulation.invariant.data.WritesCountOnce;
import io.dotkv.simulation.invariant.member.AgreementsAreEqual;
import io.dotkv.simulation.invariant.member.MembersAgree;
import io.dotkv.simulation.invariant.member.NoLiveNodeIsDead;
import io.dotkv.simulation.invariant.member.NodesAreReady;
import io.dotkv.simulation.invariant.member.PartitionsArePlaced;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Lets time pass in a world, gives up a run that stands still, and finds out whether the cluster is at rest. */
final class WorldDriver {
    private static final long REST_NANOS = 240 * World.SECOND;
    private static final int MOST_RESTARTS = 10;

    /** After so long, a name that no disk has told is lost. */
    private static final long TRIES_SETTLE_NANOS = 40 * World.SECOND;
    /** What was begun while there were faults, such as the wait for a probe that was lost, is over after this. */
    private static final long SETTLE_NANOS = 5 * World.SECOND;

    private static final long QUIET_NANOS = 5 * World.SECOND;
    private static final int LATE_EVENTS = 10;
    private static final long LOOK_NANOS = World.SECOND / 2;
    /** In one virtual second. Thirty nodes have some thousands; a run with so many goes in circles. */
    private static final long MOST_TASKS = 1_000_000;

    private final World world;
    private final AtomicLong tasks;
    private long secondBeganNanos;
    private long tasksBeforeSecond;
    private long triesAreSettledNanos;

    /** @param tasks counts the tasks that have run, for whoever watches from another thread */
    WorldDriver(World world, AtomicLong tasks) {
        this.world = world;
        this.tasks = tasks;
    }

    /** Lets the cluster come to rest, and looks whether everything is as promised. */
    FinalState rest() {
        FinalState rest = settle();
        if (isAtRest(rest)) {
            world.quiet();
            pass(QUIET_NANOS);
            rest = FinalStateReader.read(world, this::pass, true);
            // A replica has settled the tries of a write, or removed a row of strict keys, and others have still to
            // fetch that event.
            for (int again = 0;
                    again < LATE_EVENTS && !(isAtRest(rest) && isAtRest(look())) && isAtRest(settle());
                    again++) {
                rest = FinalStateReader.read(world, this::pass, true);
            }
        }
        if (!world.isViolated()) {
            world.rested(rest);
        }
        if (!world.isViolated() && !(haveSettled(world.nodes()) && acceptorsAreInOrder(rest))) {
            world.defect("the cluster does not come to rest: a node does not serve, or an acceptor is not replaced");
        }
        return rest;
    }

    /**
     * Lets time pass until nothing is left to be done, or far too long. A run whose messages hold one row needs minutes
     * for each move, so the first steps of moves restart the limit.
     */
    FinalState settle() {
        pass(SETTLE_NANOS);
        long end = world.time().monotonicNanos() + REST_NANOS;
        triesAreSettledNanos = world.time().monotonicNanos() + TRIES_SETTLE_NANOS;
        FinalState rest = look();
        long layout = layoutVersion();
        int restarts = 0;
        while (!isAtRest(rest) && world.time().monotonicNanos() < end && !world.isViolated()) {
            pass(LOOK_NANOS);
            rest = look();
            if (layoutVersion() != layout && restarts++ < MOST_RESTARTS) {
                layout = layoutVersion();
                end = world.time().monotonicNanos() + REST_NANOS;
            }
        }
        return rest;
    }

    private long layoutVersion() {
        return world.agreed().map(state -> state.layout().version()).orElse(0L);
    }

    /** Whether these nodes have been ready for a while, but for those that are members no more. */
    static boolean haveSettled(List<SimulatedNode> nodes) {
        return nodes.stream()
                .filter(node -> node.departure().isEmpty())
                .allMatch(node -> node.isUp() && !node.endpoint().wasPausedWithin(SETTLE_NANOS) && serves(node));
    }

    /** Whether a node that runs serves requests. */
    static boolean serves(SimulatedNode node) {
        ReplicationStatus status = node.replication().status();
        return status.ready() && status.assigned();
    }

    private FinalState look() {
        return FinalStateReader.read(world, this::pass, false);
    }

    /** Whether nothing is left to be done. */
    boolean isAtRest(FinalState rest) {
        boolean[] found = {false};
        Invariant.Verdict note = how -> found[0] = true;
        for (Invariant invariant : List.of(
                new ReplicasAreEqual(),
                new MembersAgree(),
                new AgreementsAreEqual(),
                new NodesAreReady(),
                new PartitionsArePlaced(),
                world.invariants().liveActors(),
                new NoLiveNodeIsDead())) {
            invariant.rested(rest, note);
            if (found[0]) {
                return false;
            }
        }
        Excuses used = new Excuses();
        new WritesCountOnce(world.history(), used).rested(rest, note);
        new ReplacedWritesStayAway(world.history(), used).rested(rest, note);
        if (used.counts().containsKey(Excuse.LOST_NAME) && world.time().monotonicNanos() < triesAreSettledNanos) {
            return false;
        }
        return !found[0] && haveSettled(world.nodes()) && acceptorsAreInOrder(rest);
    }

    /** Whether no change of the acceptors is to come: those come a while after all is well. */
    private static boolean acceptorsAreInOrder(FinalState rest) {
        return rest.views().values().stream()
                .allMatch(view -> view.agreement()
                        .filter(known -> AcceptorReplacement.wanted(known.state(), rest.views()::containsKey)
                                .isEmpty())
                        .isPresent());
    }

    /** Lets so much time pass, unless something is violated. */
    void pass(long nanos) {
        until(() -> false, nanos);
    }

    /** Lets time pass until the condition holds, or something is violated; false when neither came in time. */
    boolean until(BooleanSupplier condition, long limitNanos) {
        return world.time()
                .runUntil(
                        () -> {
                            countTask();
                            return world.isViolated() || condition.getAsBoolean();
                        },
                        limitNanos);
    }

    private void countTask() {
        long now = world.time().monotonicNanos();
        long ran = tasks.incrementAndGet();
        if (now - secondBeganNanos >= World.SECOND) {
            secondBeganNanos = now;
            tasksBeforeSecond = ran;
        } else if (ran - tasksBeforeSecond > MOST_TASKS) {
            world.invariants()
                    .violated(Violation.standsStill(
                            "more than " + MOST_TASKS + " events ran in one second of virtual time, up to "
                                    + now / World.MILLI + " ms after the start"));
        }
    }
}
