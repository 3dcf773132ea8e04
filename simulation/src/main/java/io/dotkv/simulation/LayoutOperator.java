package io.dotkv.simulation;

import io.dotkv.cluster.admin.ClusterAdmin;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Makes the {@link LayoutChanges} of a run through any node, and resumes paused moves when the faults have ended. */
final class LayoutOperator {
    private static final long LOOK_NANOS = 100 * World.MILLI;

    private final World world;
    private final LayoutChanges changes;
    private final RandomSource random;

    LayoutOperator(World world) {
        this.world = world;
        this.changes = world.shape().layout();
        this.random = world.random().fork();
    }

    void begin() {
        changeLater();
        resumeLater();
    }

    private void changeLater() {
        world.time()
                .schedule(
                        () -> {
                            if (world.isFaulty()) {
                                change(changes.kinds()
                                        .get(random.nextInt(changes.kinds().size())));
                                changeLater();
                            }
                        },
                        Long.remainderUnsigned(random.nextLong(), 2 * changes.eachNanos()));
    }

    private void change(LayoutChanges.Kind kind) {
        NodeId node = world.anyNode(random).id();
        int number = random.nextInt(5);
        // With fewer than three replicas, the loss of a disk is more than the guarantees allow.
        int replicas = world.shape().losses() > 0 ? 3 + number % 3 : 1 + number;
        switch (kind) {
            case ZONE ->
                ask(
                        "zone z" + number + " for " + node,
                        admin -> admin.setRole(node, role -> new MemberRole("z" + number, role.capacity(), false)));
            case CAPACITY ->
                ask(
                        "capacity " + (1 + number) + " for " + node,
                        admin -> admin.setRole(node, role -> new MemberRole(role.zone(), 1 + number, false)));
            case REPLICAS -> ask(replicas + " replicas", admin -> admin.setReplicas(replicas));
            case PAUSE -> ask("a pause", admin -> admin.controlMoves(moves -> moves.paused(true), false));
            case ABORT -> abortIn(number < 2 ? Placement.Phase.JOINING : Placement.Phase.LEAVING);
        }
    }

    /** Phases are short, so that an abort at a random time would rarely meet one. */
    private void abortIn(Placement.Phase phase) {
        if (!world.isFaulty()) {
            return;
        }
        if (world.agreed()
                .filter(state -> !state.layout()
                        .which(placement -> placement.phase() == phase)
                        .isEmpty())
                .isPresent()) {
            ask("an abort", admin -> admin.controlMoves(moves -> moves.paused(true), true));
        } else {
            world.time().schedule(() -> abortIn(phase), LOOK_NANOS);
        }
    }

    private void resumeLater() {
        if (world.agreed().filter(state -> state.moves().isPaused()).isPresent()) {
            ask("the end of the pause", admin -> admin.controlMoves(moves -> moves.paused(false), false));
        }
        world.time().schedule(this::resumeLater, random.nextInt(4_000) * World.MILLI);
    }

    /** A request that fails is not repeated. It may take effect all the same. */
    private void ask(String what, Function<ClusterAdmin, CompletionStage<?>> request) {
        SimulatedNode asked = world.anyNode(random);
        if (asked.isUp()) {
            world.trace().event(asked.id().name(), "is asked for " + what);
            var _ = request.apply(new ClusterAdmin(asked.endpoint().services().members(), Runnable::run));
        }
    }
}
