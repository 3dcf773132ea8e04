package io.dotkv.simulation;

import io.dotkv.cluster.admin.ClusterAdmin;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.List;

/**
 * Cuts a region off and gives it up. If only one side does so, the link may return at any time, also in the middle, and
 * then the region may stay. If both do, the link returns when the survivors are done. The other side then runs beside
 * them for a while, unobserved and without clients, and is stopped for good.
 */
final class RegionLossOperator {
    private static final long PAUSE_NANOS = 700 * World.MILLI;

    /** Requests that were sent to the other side have ended after this. */
    private static final long LAST_REQUESTS_NANOS = 8 * World.SECOND;

    private final World world;
    private final RegionProfile.Loss loss;
    private final RandomSource random;
    private final List<SimulatedNode> lost;
    private final List<SimulatedNode> survivors;
    private long cutNanos;
    private long healNanos;
    private boolean isOver;

    RegionLossOperator(World world, RegionProfile.Loss loss) {
        this.world = world;
        this.loss = loss;
        this.random = world.random().fork();
        this.lost = world.nodesIn(loss.region());
        this.survivors =
                world.nodes().stream().filter(node -> !lost.contains(node)).toList();
    }

    void begin() {
        world.time()
                .schedule(
                        this::cut,
                        Long.remainderUnsigned(random.nextLong(), world.shape().faultNanos() / 2));
    }

    /** Whether it has nothing left to do. */
    boolean isOver() {
        return isOver;
    }

    /**
     * Survivors that have never learned of the cluster have nothing to give up, so at least one must show that it has.
     */
    private void cut() {
        List<ClusterView> views =
                survivors.stream().flatMap(node -> node.view().stream()).toList();
        if (!world.nodes().stream().allMatch(SimulatedNode::isMember)
                || views.isEmpty()
                || views.stream().anyMatch(view -> view.agreement().isEmpty())
                || world.agreed()
                        .filter(state -> state.members().size() == world.nodes().size())
                        .isEmpty()) {
            world.time().schedule(this::cut, PAUSE_NANOS);
            return;
        }
        world.trace().event(loss.region(), "is cut off to be given up");
        cutNanos = world.time().monotonicNanos();
        healNanos = cutNanos + (5_000 + random.nextInt(25_000)) * World.MILLI;
        world.network().links().isolate(loss.region());
        if (loss.isMutual()) {
            lost.forEach(SimulatedNode::loseClients);
        }
        insist();
    }

    private void insist() {
        long nowNanos = world.time().monotonicNanos();
        boolean isGivenUp = survivors.stream()
                .allMatch(node -> node.view()
                        .flatMap(ClusterView::agreement)
                        .filter(known -> !known.state().regions().givenUp().isEmpty())
                        .isPresent());
        if (nowNanos >= healNanos && (isGivenUp || !loss.isMutual())) {
            world.trace().event(loss.region(), "is reachable again");
            world.network().links().isolate("");
            world.time().schedule(this::end, loss.isMutual() ? 8 * World.SECOND : 0);
            return;
        }
        if (!isGivenUp) {
            ask(survivors, loss.region());
        }
        if (loss.isMutual() && nowNanos - cutNanos > LAST_REQUESTS_NANOS) {
            ask(lost, survivors.getFirst().region());
        }
        world.time().schedule(this::insist, PAUSE_NANOS);
    }

    /** A request that fails may take effect all the same. */
    private void ask(List<SimulatedNode> side, String region) {
        SimulatedNode asked = side.get(random.nextInt(side.size()));
        if (asked.isUp()) {
            world.trace().event(asked.id().name(), "is asked to give up " + region);
            var _ = new ClusterAdmin(asked.endpoint().services().members(), Runnable::run).giveUp(region, true);
        }
    }

    private void end() {
        isOver = true;
        if (loss.isMutual()) {
            lost.forEach(SimulatedNode::withhold);
            lost.forEach(SimulatedNode::kill);
        }
    }
}
