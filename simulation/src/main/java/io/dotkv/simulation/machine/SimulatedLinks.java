package io.dotkv.simulation.machine;

import io.dotkv.kernel.simulated.Host;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The links between the regions of a network. Each has a delay, and can be cut, both ways alike. A host in no region,
 * such as that of a client, is near to all others. One thread.
 */
public final class SimulatedLinks {
    private final Map<Host, Integer> places = new HashMap<>();
    private final List<String> regions = new ArrayList<>();

    /** For each region, its links to those before it. */
    private final List<Link[]> links = new ArrayList<>();

    private @Nullable Consumer<Host> onNextWrite;
    private int isolated = -1;

    private static final class Link {
        long delayNanos;
        long addedNanos;
        int cuts;
    }

    /** The host is in this region from now on. */
    public void place(Host host, String region) {
        if (!regions.contains(region)) {
            links.add(Stream.generate(Link::new).limit(regions.size()).toArray(Link[]::new));
            regions.add(region);
        }
        places.put(host, regions.indexOf(region));
    }

    /** Each message takes so long from one region to the other: half of a round trip. */
    public void setDelay(String one, String other, long nanos) {
        between(one, other).delayNanos = nanos;
    }

    /** Each message takes so much longer than the delay of the link, until the network is calm. */
    public void slowDown(String one, String other, long nanos) {
        between(one, other).addedNanos = nanos;
    }

    /** Nothing gets through until each cut has been mended. */
    public void cut(String one, String other) {
        between(one, other).cuts++;
    }

    public void mend(String one, String other) {
        Link link = between(one, other);
        link.cuts = Math.max(0, link.cuts - 1);
    }

    /** Cuts all links of a region, also when the network is calm, until this is called with no name. */
    public void isolate(String region) {
        isolated = regions.indexOf(region);
    }

    /** The listener is told, once, the next host that a write reaches over a link. */
    public void onNextWrite(Consumer<Host> listener) {
        onNextWrite = listener;
    }

    /** Writes have reached a host that is to pass them on. */
    void relayed(Host from, Host to) {
        Consumer<Host> listener = onNextWrite;
        if (listener != null && between(from, to) != null) {
            onNextWrite = null;
            listener.accept(to);
        }
    }

    /** All links are open, and as fast as usual. */
    void mendAll() {
        links.stream().flatMap(Stream::of).forEach(link -> {
            link.cuts = 0;
            link.addedNanos = 0;
        });
    }

    boolean isOpen(Host from, Host to) {
        Link link = between(from, to);
        return link == null
                || (link.cuts == 0
                        && places.getOrDefault(from, -1) != isolated
                        && places.getOrDefault(to, -1) != isolated);
    }

    long delayNanos(Host from, Host to) {
        Link link = between(from, to);
        return link == null ? 0 : link.delayNanos + link.addedNanos;
    }

    private Link between(String one, String other) {
        if (one.equals(other) || !regions.contains(one) || !regions.contains(other)) {
            throw new IllegalArgumentException(one + " and " + other + " are not two of the regions " + regions);
        }
        return between(regions.indexOf(one), regions.indexOf(other));
    }

    private @Nullable Link between(Host from, Host to) {
        if (regions.isEmpty()) {
            return null;
        }
        int one = places.getOrDefault(from, -1);
        int other = places.getOrDefault(to, -1);
        return one < 0 || other < 0 || one == other ? null : between(one, other);
    }

    private Link between(int one, int other) {
        return links.get(Math.max(one, other))[Math.min(one, other)];
    }
}
