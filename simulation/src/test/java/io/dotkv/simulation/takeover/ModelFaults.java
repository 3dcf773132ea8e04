package io.dotkv.simulation.takeover;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The faults of one run. Each ends by itself, and may overlap with any other. */
final class ModelFaults {
    private final TakeoverWorld world;
    private final Odds odds;
    private final List<Kind> kinds;

    enum Kind {
        KILL,
        PAUSE,
        ISOLATION,
        ONE_WAY_CUT,
        SPLIT,
        KILL_OF_ALL,
        MOVE,
        PREFERENCE
    }

    ModelFaults(TakeoverWorld world) {
        this.world = world;
        this.odds = world.odds;
        List<Kind> weighted = new ArrayList<>(List.of(Kind.values()));
        weighted.addAll(List.of(Kind.KILL, Kind.KILL, Kind.KILL, Kind.MOVE, Kind.MOVE));
        this.kinds = Stream.generate(() -> odds.oneOf(weighted)).limit(4).toList();
    }

    boolean areOften(Kind... some) {
        return 2 * kinds.stream().filter(List.of(some)::contains).count() >= kinds.size();
    }

    /** May strike one end of a call, before or just after the answer. */
    void aimAt(ModelNode caller, ModelNode callee) {
        if (odds.strikes(odds.aimedFaults)) {
            world.time.schedule(() -> strike(odds.oneIn(2) ? caller : callee), odds.nanosUpTo(6));
        }
    }

    void strike(ModelNode node) {
        strike(odds.oneOf(kinds), node, odds.anyNanos());
        if (odds.oneIn(2)) {
            chooseStragglers();
        }
    }

    void chooseStragglers() {
        world.nodes.forEach(each -> each.straggles = odds.oneIn(3));
    }

    void strike(Kind kind, ModelNode node, long nanos) {
        switch (kind) {
            case KILL -> kill(node, nanos);
            case PAUSE -> node.pause(nanos, odds.oneIn(2));
            case ISOLATION -> cutOff(List.of(node), nanos);
            case ONE_WAY_CUT -> node.cutTo(odds.oneOf(world.nodes), nanos);
            case SPLIT -> cutOff(List.of(node, odds.oneOf(world.nodes)), nanos);
            case KILL_OF_ALL -> world.nodes.forEach(each -> kill(each, odds.anyNanos()));
            case MOVE -> world.register.move(odds.oneOf(world.partitions));
            case PREFERENCE -> world.register.prefer(node);
        }
    }

    private void kill(ModelNode node, long nanos) {
        if (node.process == null) {
            return;
        }
        node.kill();
        if (odds.random.nextInt(1_000) < odds.lostDisks && world.register.mayLoseDiskOf(node)) {
            world.trace(() -> node.name() + " loses its disk");
            node.disk = odds.oneIn(2) ? ModelDisk.EMPTY : node.copy.withoutVotes();
        }
        world.time.schedule(node::start, odds.restartsAtOnce && !odds.isCalm ? odds.nanosUpTo(5) : nanos);
    }

    void cutOff(List<ModelNode> side, long nanos) {
        for (ModelNode other : world.nodes) {
            if (!side.contains(other)) {
                side.forEach(node -> node.cutTo(other, nanos));
                side.forEach(node -> other.cutTo(node, nanos));
            }
        }
    }
}
