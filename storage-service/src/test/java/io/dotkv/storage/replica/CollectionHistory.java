package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one collection, from the history of its commands. A write is in force until a command ends it that
 * has seen it: a removal, a delete, a put of the same element, or its actor's next increment. An element is there while
 * one of its writes is in force. Its number is its newest put plus the shares of its increments.
 *
 * <p>Three things are left open. A replica may have an element row without showing it, when the head of the key is
 * still on its way. An expiry may end a write that is concurrent with it. And the removal of a field or a score may end
 * an older put that it has not seen, by its removal mark. Such a write may be in force or not.
 */
final class CollectionHistory {

    private final Map<String, List<Write>> writes = new TreeMap<>();

    /** For each field or score, the newest put that a removal has seen. */
    private final Map<String, Leaf> newestRemoved = new TreeMap<>();

    private boolean isExpiring;

    /** A put of a number, or an actor's share of the increments, which is known within bounds. */
    private static final class Write {
        final Key row;
        final Leaf leaf;
        final boolean isShare;
        long least;
        long most;
        boolean mayBeEnded;

        /** The actor's next share, which has taken this one over. */
        @Nullable
        Write next;

        /** The events of each command that has ended it. */
        final List<List<Dot>> endedBy = new ArrayList<>();

        Write(Key row, Leaf leaf, boolean isShare, long number) {
            this.row = row;
            this.leaf = leaf;
            this.isShare = isShare;
            this.least = number;
            this.most = number;
        }

        /** Whether this is a put of a field or a score, of which only the newest counts. */
        boolean competes() {
            Kind kind = ElementLeaves.kindOf(leaf);
            return !isShare && (kind == Kind.HASH || kind == Kind.SORTED_SET);
        }

        boolean isEndedAt(Sight replica) {
            return endedBy.stream().anyMatch(events -> events.stream().allMatch(replica.has));
        }
    }

    /**
     * What a replica knows.
     *
     * @param showsRows whether it has a head that has not expired
     */
    record Sight(Predicate<Dot> has, boolean showsRows) {

        private boolean shows(Write write) {
            return has.test(write.leaf.dot()) && (showsRows || !write.row.isReserved());
        }
    }

    /**
     * A command that has changed something.
     *
     * @param sight of its replica, just before
     */
    record Done(Sight sight, List<Dot> events) {}

    /** A command ends what it has seen of some elements. */
    void ends(Predicate<String> names, Done command) {
        writes.forEach((name, all) -> {
            if (names.test(name)) {
                all.forEach(write -> end(write, command));
                leaveRecords(name, command);
            }
        });
    }

    /** The cancels and removal marks of a command also reach writes of the element that it has not seen. */
    private void leaveRecords(String name, Done command) {
        List<Write> all = writes.getOrDefault(name, List.of());
        all.forEach(write -> cancel(write, command));
        all.stream()
                .filter(write -> write.competes() && command.sight.has.test(write.leaf.dot()))
                .forEach(write -> newestRemoved.merge(name, write.leaf, BinaryOperator.minBy(Leaf.NEWEST_FIRST)));
        all.forEach(write -> write.mayBeEnded |= hasLostToARemovedPut(name, write));
    }

    private boolean hasLostToARemovedPut(String name, Write write) {
        Leaf removed = newestRemoved.get(name);
        return removed != null && write.competes() && Leaf.NEWEST_FIRST.compare(removed, write.leaf) < 0;
    }

    /** A put does the same, but need not tell of writes that another command has ended. */
    void replaces(String name, Done put) {
        leaveRecords(name, put);
        writes.getOrDefault(name, List.of()).stream()
                .filter(write -> write.endedBy.isEmpty())
                .forEach(write -> end(write, put));
    }

    /** A command that removes a share also takes its amount from the later versions of that share. */
    private static void cancel(Write share, Done command) {
        if (command.sight.has.test(share.leaf.dot())) {
            long added = 0;
            for (Write later = share.next; later != null; later = later.next) {
                later.least = Math.min(later.least, ++added);
            }
        }
    }

    private void end(Write write, Done command) {
        write.mayBeEnded |= command.sight.has.test(write.leaf.dot());
        if (command.sight.shows(write) && !isExpiring) {
            write.endedBy.add(command.events);
        }
    }

    void put(String name, Key row, Leaf leaf, long number) {
        add(name, new Write(row, leaf, false, number));
    }

    /** The new share takes over the actor's last one in the same row, unless that has ended. */
    void increment(String name, Key row, Leaf leaf, Done command) {
        Write share = new Write(row, leaf, true, 1);
        writes.getOrDefault(name, List.of()).reversed().stream()
                .filter(last -> last.isShare
                        && last.row.equals(row)
                        && last.leaf.dot().actor().equals(leaf.dot().actor()))
                .findFirst()
                .ifPresent(last -> {
                    share.least += last.mayBeEnded ? 0 : last.least;
                    share.most += last.isEndedAt(command.sight) ? 0 : last.most;
                    last.next = share;
                    last.mayBeEnded = true;
                    last.endedBy.add(command.events);
                });
        add(name, share);
    }

    private void add(String name, Write write) {
        write.mayBeEnded = isExpiring || hasLostToARemovedPut(name, write);
        writes.computeIfAbsent(name, _ -> new ArrayList<>()).add(write);
    }

    /** An expiry was set. Until the next {@link #checkAtRest}, each write may end, and none is known to. */
    void expires() {
        isExpiring = true;
        writes.values().forEach(all -> all.forEach(write -> write.mayBeEnded = true));
    }

    /** What a replica must show at any time. */
    void check(Sight replica, Set<String> shown) {
        for (String name : shown) {
            assertThat(writes.getOrDefault(name, List.of()).stream().anyMatch(write -> !write.isEndedAt(replica)))
                    .as("%s is shown, and has a write that no command here has ended", name)
                    .isTrue();
        }
        writes.forEach((name, all) -> {
            if (!shown.contains(name) && all.stream().anyMatch(write -> !write.mayBeEnded && replica.shows(write))) {
                throw new AssertionError(name + " is missing, although no command has ended its write");
            }
        });
    }

    /** What all show when they have everything, and all expiries have passed. What is absent then stays absent. */
    void checkAtRest(Map<String, Long> shown) {
        check(new Sight(_ -> true, true), shown.keySet());
        isExpiring = false;
        writes.forEach((name, all) -> {
            List<Write> inForce =
                    all.stream().filter(write -> write.endedBy.isEmpty()).toList();
            Long number = shown.get(name);
            if (number == null) {
                inForce.forEach(write -> write.endedBy.add(List.of()));
            } else if (inForce.stream().noneMatch(write -> write.mayBeEnded)) {
                assertThat(number)
                        .as(name)
                        .isBetween(sum(inForce, write -> write.least), sum(inForce, write -> write.most));
            }
        });
    }

    private static long sum(List<Write> inForce, ToLongFunction<Write> number) {
        Stream<Write> newestPut = inForce.stream()
                .filter(write -> !write.isShare)
                .min(Comparator.comparing(write -> write.leaf, Leaf.NEWEST_FIRST))
                .stream();
        return Stream.concat(newestPut, inForce.stream().filter(write -> write.isShare))
                .mapToLong(number)
                .sum();
    }
}
