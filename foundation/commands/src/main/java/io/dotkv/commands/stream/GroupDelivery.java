package io.dotkv.commands.stream;

import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Finds the entries that a consumer group delivers next: first the late entries, then the entries above its
 * <i>cursor</i>, the highest id that it has delivered. This class writes nothing. Used by one thread.
 *
 * <p>An entry is late if it has reached this replica after the cursor had moved beyond its id. The cursor cannot tell
 * such an entry from a delivered one. But each <i>writer</i>, an actor that adds entries, numbers its entries without
 * gaps. The group stores the numbers that it has <i>passed</i>: those that need no delivery any more. Without a fault,
 * the first number that is not passed belongs to an entry above the cursor, so the search costs one look-up for each
 * writer that has new entries.
 */
final class GroupDelivery {

    /** The most look-ups for each writer. The next read continues the search where this read has stopped. */
    private static final int MAX_LOOKUPS = 1_000;

    private final SlotStream stream;
    private final Group group;
    private final long most;
    private final PassedOrigins passed;
    private final StreamReplies room = new StreamReplies();
    private final List<Entry> entries = new ArrayList<>();
    private boolean isFull;
    private boolean hasGivenUp;
    private boolean hasLeftGap;

    GroupDelivery(SlotStream stream, Group group, long most) {
        this.stream = stream;
        this.group = group;
        this.most = most;
        this.passed = new PassedOrigins(group.passed());
        findUncounted();
        stream.writers().forEach(this::findLate);
        entries.sort(Comparator.comparing(Entry::id));
        walkOn();
    }

    /** The entries to deliver, in the order of their ids. */
    List<Entry> entries() {
        return entries;
    }

    /** The group once it has delivered the entries. */
    Group advanced() {
        StreamId cursor = group.cursor();
        long read = group.entriesRead();
        for (Entry entry : entries) {
            read = GroupLag.readAfter(stream, read, cursor, entry.id());
            cursor = cursor.max(entry.id());
        }
        Group advanced = new Group(group.name(), group.start(), cursor, read, passed.runs());
        return hasLate() || hasLeftGap ? advanced.contended() : advanced;
    }

    boolean hasLate() {
        return !entries.isEmpty() && !entries.getFirst().id().isAbove(group.cursor());
    }

    /** Whether no further entry would fit into this delivery. If false, it has all entries that the search found. */
    boolean isFull() {
        return isFull || entries.size() == most;
    }

    boolean hasGivenUp() {
        return hasGivenUp;
    }

    /** How many of the entries that the writers have added are still not passed after this delivery. */
    long unpassed() {
        return stream.writers().stream()
                .mapToLong(writer -> passed.countMissing(writer.token(), writer.count()))
                .sum();
    }

    /**
     * Finds late entries that have survived a concurrent deletion of the key. Each writer has a record that counts its
     * entries, and {@link #findLate} searches only up to that count. The deletion can remove that record and miss some
     * of the entries. The survivors are older than all entries added since, so the search begins at the lowest id.
     */
    private void findUncounted() {
        Entry first = stream.first();
        if (first == null || !group.cursor().isAbove(group.start()) || stream.isCounted(first.origin())) {
            return;
        }
        int left = MAX_LOOKUPS;
        for (Entry entry : stream.entries(group.start().next(), group.cursor(), false)) {
            if (left-- == 0 || stream.isCounted(entry.origin()) || !(passed.contains(entry.origin()) || take(entry))) {
                return;
            }
        }
    }

    private void findLate(Writer writer) {
        long token = writer.token();
        boolean hasSkipped = false;
        long number = passed.firstMissing(token, 1);
        for (int left = MAX_LOOKUPS; left > 0 && number <= writer.count(); left--) {
            Entry entry = stream.entry(new Origin(token, number));
            if (entry != null && entry.id().isAbove(group.start())) {
                if (entry.id().isAbove(group.cursor()) || !take(entry)) {
                    return;
                }
            } else if (entry != null || stream.hasAllOf(writer)) {
                passed.add(token, number, number);
                passed.add(token, 1, hasSkipped ? 0 : lastSkipped(writer));
                hasSkipped = true;
            }
            number = passed.firstMissing(token, number + 1);
        }
        hasGivenUp |= number <= writer.count();
    }

    /**
     * A number up to which the group need not deliver a writer's entries: each is trimmed, or not above the id that the
     * group was told to start after. There can be millions of these entries, so they are passed as one range.
     */
    private long lastSkipped(Writer writer) {
        if (!stream.hasAllOf(writer)) {
            return 0;
        }
        Entry lowest = SlotStream.firstOf(stream.entriesAbove(group.start()));
        if (lowest != null && lowest.origin().token() == writer.token()) {
            return Math.min(writer.count(), lowest.origin().number() - 1);
        }
        return lowest == null || lowest.id().isAbove(writer.latest()) ? writer.count() : 0;
    }

    private void walkOn() {
        Map<Long, Long> previous = new HashMap<>();
        for (Iterator<Entry> rest = stream.entriesAbove(group.cursor()).iterator();
                entries.size() < most && rest.hasNext(); ) {
            Entry entry = rest.next();
            if (!take(entry)) {
                return;
            }
            Origin origin = entry.origin();
            Long before = previous.put(origin.token(), origin.number());
            if (before != null && before + 1 < origin.number() && !stream.mayArrive(origin)) {
                // The writer's entries in between are absent. They were deleted, because this replica has received all
                // entries that the writer has counted. Mark them as passed, so that the passed numbers stay one range.
                passed.add(origin.token(), before, origin.number());
            }
            Origin below = new Origin(origin.token(), origin.number() - 1);
            hasLeftGap |= below.number() > 0 && !passed.contains(below) && stream.mayArrive(below);
        }
    }

    private boolean take(Entry entry) {
        if (entries.size() == most || !room.admit(entry)) {
            isFull = true;
            return false;
        }
        entries.add(entry);
        passed.add(
                entry.origin().token(), entry.origin().number(), entry.origin().number());
        return true;
    }
}
