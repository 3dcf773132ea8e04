package io.dotkv.wire.identity;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The addresses at which this process has lately found another node than it meant. Logs each once. Any thread. */
public final class Mismatches {
    private static final Logger LOG = LoggerFactory.getLogger(Mismatches.class);
    /** The stream to a storage is tried again far more often, so what is older than this is over. */
    private static final long LISTED_NANOS = Duration.ofSeconds(15).toNanos();

    private static final long KEPT_NANOS = Duration.ofMinutes(10).toNanos();

    private final Clock clock;
    private final Map<Target, Sighting> sightings = new LinkedHashMap<>();

    /** Who answered at an address in the place of whom. */
    public record Mismatch(String address, NodeIdentity meant, NodeIdentity found) {}

    private record Target(String address, NodeIdentity meant) {}

    private record Sighting(Mismatch mismatch, long nanos) {}

    public Mismatches(Clock clock) {
        this.clock = clock;
    }

    synchronized void add(Mismatch mismatch) {
        long now = clock.monotonicNanos();
        sightings.values().removeIf(sighting -> now - sighting.nanos > KEPT_NANOS);
        Sighting before = sightings.put(new Target(mismatch.address, mismatch.meant), new Sighting(mismatch, now));
        if (before == null || !before.mismatch.equals(mismatch)) {
            LOG.warn(
                    "At {}, {} answers in the place of {}. It is refused, and the address is tried again.",
                    mismatch.address,
                    mismatch.found,
                    mismatch.meant);
        }
    }

    /** The node that is meant is at the address. */
    synchronized void remove(String address, NodeIdentity meant) {
        sightings.remove(new Target(address, meant));
    }

    /** Those of the last seconds. */
    public synchronized List<Mismatch> current() {
        long now = clock.monotonicNanos();
        return sightings.values().stream()
                .filter(sighting -> now - sighting.nanos <= LISTED_NANOS)
                .map(Sighting::mismatch)
                .toList();
    }
}
