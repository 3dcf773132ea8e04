package io.dotkv.redis.sentinel;

import io.dotkv.kernel.NodeId;
import io.dotkv.net.HostPort;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node this one names as the master: the first in the {@link MasterOrder} that offers its Redis port and
 * responds. A node offers its port while it can serve commands.
 *
 * <p>A node that has lost its majority is probably cut off. It names the first of the nodes that it has just lost,
 * which is the one that they name themselves. So a client that asks only this node still finds the majority.
 *
 * <p>One thread at a time.
 */
public final class MasterChoice {

    /** A node that has not responded for so long has failed by itself, and not by a cut of this node. */
    static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The links come back one by one after a cut or a pause. The answer waits at most so long for all of them. */
    static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A longer time between two looks means that this process was paused. */
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The time from the end of the own offer until clients are sent away. The other nodes name another master by then.
     */
    static final long DISMISS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The other nodes whose disappearance is still to be announced. */
    private final Set<Offer> known = new LinkedHashSet<>();

    /** The other nodes that were available when this one could serve, with those that it has lost only just now. */
    private List<Offer> peers = List.of();

    private long peersSeenNanos;
    private List<Offer> candidates = List.of();
    private @Nullable Offer lastNamed;
    private boolean hasServed;
    private boolean hasDismissed;
    private boolean wasServing;
    private long servedNanos;
    private long reconnectedByNanos;

    /** The Redis port of a member that says that it can serve. */
    public record Offer(NodeId node, HostPort address, boolean isOwn) {}

    /** What the node has to do after a look. */
    public sealed interface Effect {}

    /** Tell subscribers to leave a node for the master. */
    public record Switch(HostPort from, HostPort to) implements Effect {}

    /** Close the connections of clients, so that they ask for the master again. */
    public record Dismiss() implements Effect {}

    public MasterChoice(long nowNanos) {
        peersSeenNanos = nowNanos;
        servedNanos = nowNanos;
        reconnectedByNanos = nowNanos;
    }

    /**
     * The master, and then the nodes that would follow it. This node is among them only if it serves. Empty if this
     * node cannot serve, and knows of no node that may.
     */
    public List<HostPort> candidates() {
        return candidates.stream().map(Offer::address).toList();
    }

    /** Whether this node has sent its clients away, and has not served since. */
    public boolean hasDismissed() {
        return hasDismissed;
    }

    /** The other nodes that clients can ask. */
    public List<HostPort> others() {
        return candidates.stream()
                .filter(offer -> !offer.isOwn)
                .map(Offer::address)
                .toList();
    }

    /**
     * Chooses anew. It is called several times a second.
     *
     * @param offers in the order of preference
     */
    public List<Effect> look(List<Offer> offers, Predicate<NodeId> responds, long nowNanos) {
        List<Offer> available =
                offers.stream().filter(offer -> responds.test(offer.node)).toList();
        boolean isServing = offers.stream().anyMatch(Offer::isOwn);
        List<Effect> effects = isServing
                ? whileServing(offers, available, nowNanos)
                : whileNotServing(available.isEmpty() ? guess(offers, responds) : available, nowNanos);
        wasServing = isServing;
        return effects;
    }

    private List<Effect> whileServing(List<Offer> offers, List<Offer> available, long nowNanos) {
        if (hasServed && (!wasServing || nowNanos - servedNanos > PAUSE_NANOS)) {
            reconnectedByNanos = nowNanos + RECONNECT_NANOS;
        }
        hasServed = true;
        hasDismissed = false;
        servedNanos = nowNanos;
        boolean hasAllPeers = available.containsAll(peers);
        if (!hasAllPeers && !candidates.isEmpty() && nowNanos - reconnectedByNanos < 0) {
            return List.of();
        }
        List<Offer> others = available.stream().filter(offer -> !offer.isOwn).toList();
        if (hasAllPeers || nowNanos - peersSeenNanos >= LOST_NANOS) {
            peers = others;
            peersSeenNanos = nowNanos;
        }
        List<Effect> effects =
                name(available.isEmpty() ? offers.stream().filter(Offer::isOwn).toList() : available);
        // Clients may also use a node that is not the master.
        known.stream()
                .filter(other -> !offers.contains(other))
                .forEach(gone -> effects.add(new Switch(gone.address, candidates.getFirst().address)));
        known.retainAll(offers);
        known.addAll(others);
        return effects;
    }

    private List<Effect> whileNotServing(List<Offer> others, long nowNanos) {
        known.clear();
        List<Effect> effects = name(others);
        if (hasServed && !hasDismissed && !others.isEmpty() && nowNanos - servedNanos >= DISMISS_NANOS) {
            hasDismissed = true;
            effects.add(new Dismiss());
        }
        return effects;
    }

    /**
     * The nodes that probably serve while this one cannot: the peers that have stopped responding. A peer that still
     * responds is cut off together with this node. A node that has just started knows no peers, and goes by the offers.
     */
    private List<Offer> guess(List<Offer> offers, Predicate<NodeId> responds) {
        return peers.isEmpty()
                ? offers
                : peers.stream().filter(peer -> !responds.test(peer.node)).toList();
    }

    private List<Effect> name(List<Offer> chosen) {
        List<Effect> effects = new ArrayList<>();
        candidates = chosen;
        if (!chosen.isEmpty()) {
            Offer master = chosen.getFirst();
            if (lastNamed != null && !lastNamed.equals(master)) {
                effects.add(new Switch(lastNamed.address, master.address));
                known.remove(lastNamed);
            }
            lastNamed = master;
        }
        return effects;
    }
}
