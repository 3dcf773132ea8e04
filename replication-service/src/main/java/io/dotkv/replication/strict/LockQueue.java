package io.dotkv.replication.strict;

import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The leases that wait for a lock. They are a group of their own, with one key for each. The value names the process
 * whose call waits, and the ticket if that is not the version of the key. The queue only decides whose turn it is: no
 * lock gets too many holders when it is wrong.
 */
record LockQueue(Group group) {
    /** Of one that has no place: behind all others. */
    static final long NO_TICKET = Long.MAX_VALUE;

    /**
     * The place of a lease.
     *
     * @param ticket the version of the group at its arrival
     */
    record Place(String lease, String process, long ticket) {}

    /** All places, in order of arrival. */
    List<Place> places() {
        return group.entries().entrySet().stream()
                .map(each -> place(text(each.getKey()), each.getValue()))
                .sorted(Comparator.comparingLong(Place::ticket))
                .toList();
    }

    Optional<Place> placeOf(String lease) {
        return group.entry(Bytes.utf8(lease)).map(entry -> place(lease, entry));
    }

    boolean isFull() {
        return group.entries().size() >= Group.MAX_KEYS;
    }

    /** Takes a place, or keeps it, for so long. */
    static Transaction join(Place place, long ttlMillis) {
        String value = place.process + (place.ticket == NO_TICKET ? "" : " " + place.ticket);
        return Transaction.of(new Transaction.Put(Bytes.utf8(place.lease), Bytes.utf8(value), ttlMillis));
    }

    /** Gives up a place, unless a later call of the lease has taken it over. */
    static Transaction leave(String lease, long version) {
        Bytes key = Bytes.utf8(lease);
        return Transaction.of(new Transaction.Delete(key), new Transaction.HasVersion(key, version));
    }

    static Transaction remove(List<String> leases) {
        return new Transaction(
                List.of(),
                leases.stream()
                        .<Transaction.Change>map(lease -> new Transaction.Delete(Bytes.utf8(lease)))
                        .toList());
    }

    private static Place place(String lease, Group.Entry entry) {
        String[] parts = text(entry.value()).split(" ", 2);
        return new Place(lease, parts[0], parts.length == 2 ? Long.parseLong(parts[1]) : entry.version());
    }

    private static String text(Bytes bytes) {
        return new String(bytes.array(), StandardCharsets.UTF_8);
    }
}
