package io.dotkv.simulation;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.workload.OrderClients;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Strikes one node at a time, mostly the home, while the {@link OrderClients} are busy. It is whole again before the
 * next. Some cuts are followed by a kill, and some faults by a restart of all nodes.
 */
final class SingleFaults {
    private static final int STRIKES = 4;
    private static final long LONGEST_NANOS = 4 * World.SECOND;
    private static final int MOST_AHEAD_MILLIS = 5_000;
    private static final List<Fault> KINDS = List.of(
            Fault.KILL,
            Fault.STOP,
            Fault.PAUSE,
            Fault.SLEEP,
            Fault.PARTITION,
            Fault.DEAF_OR_MUTE,
            Fault.PARTIAL_CUT,
            Fault.RESET,
            Fault.SLOW_DISK,
            Fault.HOME_MOVE);

    private final World world;
    private final RandomSource random;
    private final OrderClients clients;
    private boolean hasStruck;

    SingleFaults(World world, OrderClients clients) {
        this.clients = clients;
        this.world = world;
        this.random = world.random().fork();
    }

    /** A profile with three or five nodes or two regions, and with no faults but those of this class. */
    static RunProfile profileFrom(RunProfile plain, RandomSource random, RunOptions options) {
        RegionProfile regions =
                options.regions() ? RegionProfile.of("eu=3,us=3", 40 * World.MILLI) : RegionProfile.NONE;
        int nodes = options.regions() ? regions.nodes(false) : options.nodes().orElse(random.nextInt(3) == 0 ? 5 : 3);
        Map<Fault, Long> faults = new EnumMap<>(Fault.class);
        KINDS.forEach(kind -> faults.put(kind, OrderClients.PERIOD_NANOS));
        if (options.dataLoss() && nodes >= 3) {
            faults.put(Fault.LOST_DISK, OrderClients.PERIOD_NANOS);
        }
        return new RunProfile(
                nodes,
                plain.partitions(),
                Math.min(options.regions() ? 3 : nodes, random.nextInt(3) == 0 ? 5 : 3),
                plain.keys(),
                1,
                World.SECOND,
                STRIKES * OrderClients.PERIOD_NANOS + LONGEST_NANOS,
                true,
                plain.weather().calm(),
                faults,
                plain.maxDriftPpm(),
                plain.disk(),
                plain.storage(),
                plain.replication(),
                new MemberChanges(0, false, Map.of()),
                0,
                LayoutChanges.NONE,
                regions);
    }

    void begin() {
        if (random.nextInt(2) == 0) {
            world.nodes().forEach(node -> node.clock().jump(random.nextInt(MOST_AHEAD_MILLIS)));
        }
        long firstNanos = OrderClients.untilFaultNanos(world.time().monotonicNanos());
        for (int strike = 0; strike < STRIKES; strike++) {
            world.time().schedule(this::strike, firstNanos + strike * OrderClients.PERIOD_NANOS);
        }
    }

    private void strike() {
        if (!world.nodes().stream().allMatch(SimulatedNode::isWhole)) {
            if (!hasStruck) {
                world.defect("the nodes are not whole before the first fault, so the run would have none");
            }
            world.trace().event("", "a fault is left out, because a node is not whole");
            return;
        }
        hasStruck = true;
        List<SimulatedNode> near = random.nextInt(8) > 0 ? clients.nodes() : world.nodes();
        SimulatedNode any = near.get(random.nextInt(near.size()));
        SimulatedNode node = any.replication()
                .home()
                .current(Consistency.DEFAULT)
                .filter(_ -> random.nextInt(4) > 0)
                .map(world::node)
                .orElse(any);
        List<SimulatedNode> others =
                world.nodes().stream().filter(other -> other != node).toList();
        List<Fault> kinds = List.copyOf(world.shape().faults().keySet());
        Fault fault = switch (random.nextInt(6)) {
            case 0 -> Fault.KILL;
            case 1 -> Fault.PARTITION;
            default -> kinds.get(random.nextInt(kinds.size()));
        };
        long nanos = 1 + Long.remainderUnsigned(random.nextLong(), LONGEST_NANOS);
        boolean isHeard = random.nextInt(2) == 0;
        world.trace().event(node.id().name(), "is struck by " + fault);
        // A node with a slow disk stays the home, so commands can miss their deadlines.
        boolean sparesOthers = fault != Fault.SLOW_DISK && world.shape().replicas() >= 3;
        clients.expectErrorsAt(sparesOthers ? List.of(node) : world.nodes());
        switch (fault) {
            case STOP -> node.stop();
            case PAUSE -> node.endpoint().pause(nanos);
            case SLEEP -> node.endpoint().sleep(nanos);
            case PARTITION -> others.forEach(other -> cut(node, other, true, true));
            case DEAF_OR_MUTE -> others.forEach(other -> cut(node, other, !isHeard, isHeard));
            case PARTIAL_CUT ->
                others.stream().skip(random.nextInt(2)).limit(1).forEach(other -> cut(node, other, true, isHeard));
            case RESET -> others.forEach(other -> world.network().reset(node.host(), other.host()));
            case SLOW_DISK -> node.disk().slowDown(nanos / 2);
            case HOME_MOVE -> Nemesis.moveHome(any);
            case LOST_DISK -> new Nemesis(world).damage(node, SimulatedDisk::lose);
            default -> node.kill();
        }
        world.time()
                .schedule(
                        () -> {
                            for (SimulatedNode other : others) {
                                world.network().mend(node.host(), other.host());
                                world.network().mend(other.host(), node.host());
                            }
                            node.disk().slowDown(0);
                        },
                        nanos);
        world.time().schedule(() -> world.nodes().forEach(SimulatedNode::start), LONGEST_NANOS);
        long sequelNanos = Long.remainderUnsigned(random.nextLong(), nanos);
        if ((fault == Fault.PARTITION || fault == Fault.DEAF_OR_MUTE) && random.nextInt(3) > 0) {
            SimulatedNode killed = random.nextInt(2) == 0 ? node : world.anyNode(random);
            world.time().schedule(() -> killAfter(node, List.of(killed)), sequelNanos);
        } else if (fault != Fault.LOST_DISK && random.nextInt(6) == 0) {
            world.time().schedule(() -> killAfter(node, world.nodes()), random.nextInt(2) * sequelNanos);
        }
    }

    private void killAfter(SimulatedNode struck, List<SimulatedNode> killed) {
        if (!killed.equals(List.of(struck))) {
            clients.expectErrorsAt(world.nodes());
        }
        killed.forEach(SimulatedNode::kill);
    }

    private void cut(SimulatedNode node, SimulatedNode other, boolean outwards, boolean inwards) {
        if (outwards) {
            world.network().cut(node.host(), other.host());
        }
        if (inwards) {
            world.network().cut(other.host(), node.host());
        }
    }
}
