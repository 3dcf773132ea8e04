package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.MILLI;
import static io.dotkv.simulation.takeover.Odds.SECOND;

import io.dotkv.cluster.api.layout.Placement;
import java.util.List;
import java.util.stream.Stream;

/** Faults in an order that chance alone seldom gives. The nodes, the times and some of the steps are still random. */
final class FaultChain {
    private static final long LONG_NANOS = 6 * SECOND;

    private final TakeoverWorld world;
    private final Odds odds;
    private final Ledger.Cell cell;
    private final ModelNode home;

    /** The other replicas, in any order. */
    private final List<ModelNode> others;

    enum Kind {
        NONE,
        /** A home sleeps with an unsent batch, while the replicas that replace it restart or move. */
        STRANDED_BATCH,
        /** A replica holds a batch, and loses its disk before the commit. */
        LOST_HOLD,
        /** The answer to a call is lost, and replicas restart before its node asks for the receipt. */
        LOST_ANSWER,
        /** A home returns from a cut just when its successor fails. */
        FAILED_SUCCESSOR
    }

    /** @param last the last write, of a cluster without faults */
    FaultChain(TakeoverWorld world, Ledger.Run last) {
        this.world = world;
        this.odds = world.odds;
        this.cell = last.saw().cells().getFirst();
        this.home = world.homeOf(last);
        Placement placement = world.register.placementOf(cell.partition());
        this.others = Stream.generate(() -> odds.oneOf(world.nodes))
                .filter(node -> placement.isHeldBy(node.number) && !node.equals(home))
                .distinct()
                .limit(placement.current().length - 1)
                .toList();
    }

    void play(Kind kind) {
        switch (kind) {
            case NONE -> {}
            case STRANDED_BATCH -> strandBatch();
            case LOST_HOLD -> loseHold();
            case LOST_ANSWER -> loseAnswer();
            case FAILED_SUCCESSOR -> failSuccessor();
        }
        command(odds.oneOf(world.nodes), false, 2 * SECOND);
        deafen(world.nodes, false);
    }

    private void strandBatch() {
        deafen(others, true);
        command(home, true, 10 * MILLI);
        home.pause(LONG_NANOS, true);
        deafen(others.subList((others.size() - 1) / 2, others.size()), false);
        changeReplicas();
        command(others.getLast(), true, 3 * SECOND);
        changeReplicas();
        world.time.runFor(Math.max(0, home.pause.untilNanos() - world.nowNanos() - 1));
        if (odds.oneIn(4)) {
            world.faults.strike(ModelFaults.Kind.KILL, odds.oneOf(others), MILLI);
        }
        world.nodes.forEach(node -> node.isDeaf = odds.oneIn(3));
        world.time.runFor(odds.nanosUpTo(500));
    }

    private void changeReplicas() {
        for (int left = odds.random.nextInt(3); left > 0; left--) {
            if (odds.oneIn(4)) {
                world.register.move(
                        cell.partition(),
                        Stream.of(home, others.getFirst(), odds.oneOf(world.nodes))
                                .map(node -> node.number)
                                .distinct()
                                .toList());
            } else if (odds.oneIn(2)) {
                world.register.move(cell.partition());
            } else {
                world.faults.strike(ModelFaults.Kind.KILL, odds.oneOf(others), MILLI);
            }
            world.time.runFor(odds.nanosUpTo(500));
        }
    }

    private void loseHold() {
        deafen(others.subList(1, others.size()), true);
        command(home, true, 10 * MILLI);
        world.faults.strike(ModelFaults.Kind.KILL, others.getFirst(), MILLI);
        world.time.runFor(odds.nanosUpTo(100));
        others.getLast().isDeaf = false;
        world.time.runFor(odds.nanosUpTo(400));
        world.faults.cutOff(List.of(home, others.getLast()), 3 * SECOND);
        deafen(others, false);
    }

    private void loseAnswer() {
        ModelNode client = others.getFirst();
        command(client, false, SECOND);
        home.cutTo(client, 2 * SECOND);
        command(client, true, odds.nanosUpTo(1_200));
        world.nodes.stream()
                .filter(node -> !node.equals(client) && !odds.oneIn(4))
                .forEach(node -> world.faults.strike(ModelFaults.Kind.KILL, node, MILLI));
    }

    private void failSuccessor() {
        world.faults.cutOff(List.of(home), 2_500 * MILLI);
        command(others.getFirst(), true, 2 * SECOND);
        ModelNode successor = world.homeOf(world.ledger.run(world.ledger.last()));
        command(successor, true, SECOND);
        deafen(world.nodes, true);
        world.faults.strike(ModelFaults.Kind.KILL, successor, 4 * SECOND);
        world.time.runFor(odds.nanosUpTo(2_000));
    }

    private static void deafen(List<ModelNode> nodes, boolean areDeaf) {
        nodes.forEach(node -> node.isDeaf = areDeaf);
    }

    private void command(ModelNode node, boolean writes, long patienceNanos) {
        if (node.process != null) {
            ModelCommand command = world.begin(node.process, List.of(cell), writes, LONG_NANOS);
            var _ = world.time.runUntil(() -> command.isAnswered, patienceNanos);
        }
    }
}
