package io.dotkv.commands;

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
 * Finds the entries that a consumer group delivers next: first the late ones, then those above its cursor. It changes
 * nothing. One thread.
 *
 * <p>An entry is late if it has reached this replica after the cursor had moved beyond its id. The cursor cannot tell
 * such an entry from a delivered one. But each writer numbers its entries without gaps, and the group keeps the numbers
 * that it has passed. Without a fault, the first number that is not passed belongs to an entry above the cursor, so the
 * search costs one look-up for each writer with news.
 */
final class GroupDelivery {

    /** For each writer. The next read goes on where this one has ended. */
    private static final int MAX_LOOKUPS = 1_000;

    private final SlotStream stream;
    private final Group group;
    private final long most;
    private final PassedOrigins passed;
    private final StreamReplies room = new StreamReplies();
    private final List<Entry> entries = new ArrayList<>();

    GroupDelivery(SlotStream stream, Group group, long most) {
        this.stream = stream;
        this.group = group;
        this.most = most;
        this.passed = new PassedOrigins(group.passed());
        stream.writers().forEach(this::findLate);
        entries.sort(Comparator.comparing(Entry::id));
        walkOn();
    }

    /** In the order of their ids. */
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
        return new Group(group.name(), group.start(), cursor, read, passed.runs());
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
    }

    /** A number up to which all entries of a writer are trimmed, or not above the start. There can be millions. */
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
                // Otherwise each deleted entry would leave a run of its own.
                passed.add(origin.token(), before, origin.number());
            }
        }
    }

    private boolean take(Entry entry) {
        if (entries.size() == most || !room.admit(entry)) {
            return false;
        }
        entries.add(entry);
        passed.add(
                entry.origin().token(), entry.origin().number(), entry.origin().number());
        return true;
    }
}
