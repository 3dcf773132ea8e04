package io.dotkv.simulation;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.machine.NodeProcess;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Acts as the operator of the cluster: adds nodes after it has formed, and removes them for good, through themselves
 * or, if they were stopped, through another node. It repeats each request until it is agreed. What was taken out is
 * started again on its old disk. Its wishes go over the network like those of clients.
 */
final class Operator {
    private static final long PATIENCE_NANOS = 12 * World.SECOND;
    private static final long PAUSE_NANOS = World.SECOND;

    private final World world;
    private final RandomSource random;
    private final NodeProcess endpoint;
    /** Who is still to come. */
    private final Set<String> coming = new TreeSet<>();
    /** Who is being taken out, with what is still to be done in words. */
    private final Map<String, String> going = new TreeMap<>();
    /** Whether the only one who is being taken out is so by force. */
    private boolean isForcing;

    private int leaves;

    Operator(World world) {
        this.world = world;
        this.random = world.random().fork();
        this.endpoint = world.outsider("operator", random);
    }

    /** What is still to be done, in words. */
    List<String> open() {
        List<String> open = new ArrayList<>(going.values());
        coming.forEach(name -> open.add(name + " is still to come"));
        return open;
    }

    /** Whether some member is being taken out. */
    boolean isTakingOut() {
        return !going.isEmpty();
    }

    /** Starts a node that is none of the founders within so many nanoseconds, but not before the cluster has formed. */
    void bring(SimulatedNode node, long withinNanos) {
        coming.add(node.id().name());
        endpoint.in(Long.remainderUnsigned(random.nextLong(), withinNanos), () -> startOnceFormed(node));
    }

    private void startOnceFormed(SimulatedNode node) {
        boolean hasFormed = world.nodes().stream()
                .flatMap(other -> other.view().stream())
                .anyMatch(view -> view.agreement().isPresent());
        if (hasFormed) {
            coming.remove(node.id().name());
            world.trace().event(node.id().name(), "comes to the cluster");
            node.release();
        } else {
            endpoint.in(PAUSE_NANOS, () -> startOnceFormed(node));
        }
    }

    /** Has a node that runs leave for good: when its partitions have moved to others, or by force at once. */
    void retire(SimulatedNode node) {
        if (isFree(node) && node.isUp()) {
            boolean isForced = world.shape().members().mayLoseData() && leaves++ % 2 == 0 && mayForce(node);
            begin(node, isForced ? "is to leave for good at once" : "is to leave for good");
            isForcing = isForced;
            if (isForced) {
                node.giveUp();
            }
            askToLeave(node, isForced);
        }
    }

    private void askToLeave(SimulatedNode node, boolean isForced) {
        if (node.departure().isPresent()) {
            done(node, "has left for good");
            return;
        }
        ask(node, node, members -> members.leaveForGood(isForced), refusal -> askToLeave(node, isForced));
    }

    /** Stops a node and has another one remove it. */
    void remove(SimulatedNode node) {
        if (isFree(node)) {
            begin(node, "is to be removed");
            node.giveUp();
            node.withhold();
            if (random.nextInt(2) == 0) {
                node.kill();
            } else {
                node.stop();
            }
            askToRemove(node);
        }
    }

    private void askToRemove(SimulatedNode node) {
        List<SimulatedNode> others = world.nodes().stream()
                .filter(other -> other != node && other.isUp())
                .toList();
        if (others.isEmpty()) {
            endpoint.in(PAUSE_NANOS, () -> askToRemove(node));
            return;
        }
        SimulatedNode asked = others.get(random.nextInt(others.size()));
        boolean isForced = isForcing;
        ask(node, asked, members -> members.remove(node.id(), isForced), refusal -> {
            if (refusal.equals(Optional.of(Refusal.UNFIT))) {
                insist(node);
            } else {
                askToRemove(node);
            }
        });
    }

    /** Others need the node: it is removed by force if nothing else is missing, and started again otherwise. */
    private void insist(SimulatedNode node) {
        if (mayForce(node)) {
            isForcing = true;
            askToRemove(node);
        } else {
            done(node, "is needed, and may be started");
            node.release();
        }
    }

    /**
     * Whether nobody but this node is being taken out, and all partitions are where they are to be. Whoever forces more
     * than one departure at a time may lose what was acknowledged.
     */
    private boolean mayForce(SimulatedNode node) {
        return going.keySet().stream().allMatch(node.id().name()::equals) && world.arePartitionsPlaced();
    }

    private boolean isFree(SimulatedNode node) {
        return !isForcing
                && !coming.contains(node.id().name())
                && !going.containsKey(node.id().name())
                && node.departure().isEmpty();
    }

    private void begin(SimulatedNode node, String what) {
        going.put(node.id().name(), node.id() + " " + what);
        world.trace().event(node.id().name(), what + ", with " + world.partitionsOf(node) + " partitions");
    }

    private void done(SimulatedNode node, String what) {
        isForcing = false;
        going.remove(node.id().name());
        world.trace().event(node.id().name(), what);
    }

    /** What is asked of a node. */
    private interface Wish {
        CompletionStage<Cluster.Departed> of(Cluster members);
    }

    /** @param again what to do when it was not agreed, or was refused for that reason */
    private void ask(SimulatedNode node, SimulatedNode asked, Wish wish, Consumer<Optional<Refusal>> again) {
        world.network()
                .call(
                        endpoint,
                        asked.host().address(),
                        "wish that " + node.id() + " goes",
                        PATIENCE_NANOS,
                        true,
                        there -> wish.of(there.members()))
                .whenComplete((departed, failure) -> {
                    Optional<Refusal> refusal = refusal(failure);
                    if (failure == null) {
                        world.departed(departed);
                        String says = "says " + asked.id() + "; it was number " + departed.number();
                        if (asked == node) {
                            awaitDeparture(node, says);
                        } else {
                            over(node, "is a member no more, " + says);
                        }
                    } else if (refusal.filter(why -> why == Refusal.NOT_A_MEMBER || why == Refusal.DEPARTED)
                            .isPresent()) {
                        over(node, "is no member, says " + asked.id());
                    } else {
                        endpoint.in(PAUSE_NANOS, () -> again.accept(refusal));
                    }
                });
    }

    /** A node that leaves is a member until its partitions have moved. */
    private void awaitDeparture(SimulatedNode node, String says) {
        if (node.departure().isPresent()) {
            over(node, "is a member no more, " + says);
        } else {
            endpoint.in(PAUSE_NANOS, () -> awaitDeparture(node, says));
        }
    }

    /** A node that was withheld is started again after a while. */
    private void over(SimulatedNode node, String how) {
        world.trace().event(node.id().name(), how);
        endpoint.in(random.nextInt(5_000) * World.MILLI, () -> {
            done(node, "may be started");
            node.release();
        });
    }

    private static Optional<Refusal> refusal(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof NotAgreedException notAgreed ? notAgreed.refusal() : Optional.empty();
    }
}
