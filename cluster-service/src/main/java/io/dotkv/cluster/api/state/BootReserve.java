package io.dotkv.cluster.api.state;

import java.util.List;

/**
 * Boot numbers that the register has set aside for one member, and the members of its region that give them out. So a
 * node can start while its region is cut off from the register.
 *
 * <p>A reserve never changes, and the next one begins above its end. Each number therefore belongs to one set of
 * keepers for ever, and any two majorities that could give it share a keeper.
 *
 * @param first the lowest of its {@value #SIZE} numbers; 0 for no reserve
 * @param keepers other members of the region, with the disks on which they store what they have given
 * @param version of the agreed state that has it first
 */
public record BootReserve(int first, List<AcceptorId> keepers, long version) {
    /** How many numbers a reserve has. */
    public static final int SIZE = 64;

    /** The most keepers of a reserve. */
    public static final int MOST_KEEPERS = 3;

    /** That of a member that has none. */
    public static final BootReserve NONE = new BootReserve(0, List.of(), 0);

    public BootReserve {
        keepers = List.copyOf(keepers);
        if (first < 0
                || first > Integer.MAX_VALUE - SIZE
                || version < 0
                || (first == 0) != keepers.isEmpty()
                || keepers.size() > MOST_KEEPERS
                || keepers.stream().map(AcceptorId::node).distinct().count() < keepers.size()) {
            throw new IllegalArgumentException("no reserve of boots begins at " + first + " with keepers " + keepers);
        }
    }

    public boolean isNone() {
        return first == 0;
    }

    /** The highest of its numbers; 0 for no reserve. */
    public int last() {
        return isNone() ? 0 : first + SIZE - 1;
    }

    public boolean contains(int boot) {
        return boot > 0 && first <= boot && boot <= last();
    }

    /** How many of its numbers are above a boot. */
    public int leftAbove(int boot) {
        return Math.clamp((long) last() - boot, 0, SIZE);
    }

    /** How many keepers must give a number. */
    public int majority() {
        return keepers.size() / 2 + 1;
    }
}
