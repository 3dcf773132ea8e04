package io.dotkv.simulation;

import io.dotkv.cluster.admin.ClusterAdmin;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.simulated.Host;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.machine.SimulatedLinks;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.List;

/** Injects the {@link RegionFault}s of a run, and gives a region that comes late its count. */
final class RegionNemesis {
    private final World world;
    private final Nemesis nodes;
    private final RandomSource random;
    private final RegionProfile regions;
    private final SimulatedLinks links;

    /** @param nodes knows when a disk may lose data */
    RegionNemesis(World world, Nemesis nodes) {
        this.world = world;
        this.nodes = nodes;
        this.random = world.random().fork();
        this.regions = world.shape().regions();
        this.links = world.network().links();
    }

    void begin() {
        regions.faults().forEach(this::later);
        regions.sites().stream()
                .filter(site -> site.isLate() && site.nodes() > 1)
                .forEach(site -> fill(site.name()));
    }

    private void later(RegionFault fault, long eachNanos) {
        during(random.nextInt((int) (2 * eachNanos / World.MILLI)), () -> {
            strike(fault);
            later(fault, eachNanos);
        });
    }

    /** Does something after so many milliseconds, unless the faults have ended by then. */
    private void during(int millis, Runnable task) {
        world.time()
                .schedule(
                        () -> {
                            if (world.isFaulty()) {
                                task.run();
                            }
                        },
                        millis * World.MILLI);
    }

    private void strike(RegionFault fault) {
        String region = anyOf(regions.names());
        world.trace().event(region, "is struck by " + fault);
        switch (fault) {
            case CUT_OFF -> cut(region, others(region), random.nextInt(random.nextInt(2) == 0 ? 30_000 : 6_000));
            case CUT_LINK -> cut(region, List.of(anyOf(others(region))), random.nextInt(15_000));
            case SLOW_LINK -> slowDown(region, anyOf(others(region)));
            case KILLED_REGION -> inACut(region, () -> world.nodesIn(region).forEach(SimulatedNode::kill));
            case POWER_LOSS -> inACut(region, () -> losePower(region));
            case DYING_RELAY -> links.onNextWrite(this::killSoon);
            case RESTORED_DISK -> restoreInACut(anyOf(world.nodesIn(region)));
            case COUNT -> setCount(region, random.nextInt(2) == 0 ? 0 : 1 + random.nextInt(4));
        }
    }

    private <T> T anyOf(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private List<String> others(String region) {
        return regions.names().stream().filter(other -> !other.equals(region)).toList();
    }

    private void cut(String region, List<String> others, int millis) {
        others.forEach(other -> links.cut(region, other));
        during(millis, () -> {
            world.trace().event(region, "has a cut less to " + others);
            others.forEach(other -> links.mend(region, other));
        });
    }

    private void slowDown(String one, String other) {
        links.slowDown(one, other, random.nextInt(random.nextInt(2) == 0 ? 3_000 : 300) * World.MILLI);
        during(random.nextInt(10_000), () -> links.slowDown(one, other, 0));
    }

    private void inACut(String region, Runnable fault) {
        cut(region, others(region), 6_000 + random.nextInt(12_000));
        during(random.nextInt(4_000), fault);
    }

    private void losePower(String region) {
        for (SimulatedNode node : world.nodesIn(region)) {
            node.kill();
            node.disk().losePower();
        }
    }

    private void killSoon(Host relay) {
        world.nodes().stream()
                .filter(node -> node.host() == relay)
                .forEach(node -> during(random.nextInt(3), node::kill));
    }

    /** The copy is from before the start in the cut, so its disk does not know that this boot was used. */
    private void restoreInACut(SimulatedNode node) {
        if (!node.isWhole()) {
            return;
        }
        SimulatedDisk.Copy copy = node.disk().copy();
        cut(node.region(), others(node.region()), 10_000 + random.nextInt(10_000));
        node.kill();
        node.start();
        during(2_000 + random.nextInt(6_000), () -> nodes.damage(node, disk -> disk.putBack(copy)));
    }

    private void fill(String region) {
        during(1_000, () -> {
            if (counts().of(region) == 0) {
                setCount(region, regions.lastingNodesIn(region));
                fill(region);
            }
        });
    }

    private RegionReplicas counts() {
        return world.agreed().map(state -> state.regions().replicas()).orElse(RegionReplicas.NONE);
    }

    /** A request that fails is not repeated. It may take effect all the same. */
    private void setCount(String region, int wanted) {
        SimulatedNode asked = world.anyNode(random);
        RegionReplicas change = new RegionReplicas(
                List.of(new RegionReplicas.Count(region, Math.min(wanted, regions.lastingNodesIn(region)))));
        if (asked.isUp()
                && (world.shape().losses() == 0 || (survivesALoss(counts()) && survivesALoss(counts().with(change))))) {
            world.trace().event(asked.id().name(), "is asked for the count " + change);
            var _ = new ClusterAdmin(asked.endpoint().services().members(), Runnable::run).setReplicas(change);
        }
    }

    /** With fewer replicas, the loss of a disk is more than the guarantees allow. */
    private static boolean survivesALoss(RegionReplicas counts) {
        return counts.total() >= 3 && counts.counts().stream().allMatch(count -> count.replicas() > 1);
    }
}
