package io.dotkv.kernel;

import java.util.Comparator;

/**
 * The event that gave a leaf a new expiry. Renewals are totally ordered, and each is later than those that it saw.
 *
 * @param dot the event; it labels no leaf
 * @param time decides between concurrent renewals
 */
public record Renewal(Dot dot, HybridTime time) implements Comparable<Renewal> {
    private static final Comparator<Renewal> ORDER =
            Comparator.comparing(Renewal::time).thenComparing(Renewal::dot);

    @Override
    public int compareTo(Renewal other) {
        return ORDER.compare(this, other);
    }
}
