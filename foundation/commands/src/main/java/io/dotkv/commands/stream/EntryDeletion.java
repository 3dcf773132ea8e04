package io.dotkv.commands.stream;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Meta;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One run of {@code XDEL}, {@code XDELEX} or {@code XACKDEL}. Used by one thread. */
final class EntryDeletion {
    static final Reply DELETED = Reply.of(1);
    private static final Reply ABSENT = Reply.of(-1);
    private static final Reply NEEDED = Reply.of(2);

    private final SlotStream stream;

    /** The ids of the removed entries, which the walks of the stream still show. */
    private final Set<StreamId> removed = new LinkedHashSet<>();

    /** What becomes of the groups that have an entry pending, or have yet to deliver it. */
    private enum References {
        KEEPREF,
        DELREF,
        ACKED
    }

    private record Options(References references, List<Bytes> ids) {}

    /** @param passed null unless the deletion waits for the groups */
    private record Holder(SlotGroup group, @Nullable PassedOrigins passed) {}

    private EntryDeletion(SlotStream stream) {
        this.stream = stream;
    }

    static Reply xdel(List<Bytes> words, Slot slot) {
        EntryDeletion deletion = new EntryDeletion(new SlotStream(slot));
        if (!deletion.stream.exists()) {
            return Reply.of(0);
        }
        long count = idsOf(words).stream().mapToLong(deletion::remove).sum();
        deletion.end();
        return Reply.of(count);
    }

    static Reply xdelex(List<Bytes> words, Slot slot) {
        SlotStream stream = new SlotStream(slot);
        boolean exists = stream.exists();
        Options options = optionsOf(words);
        return exists ? new EntryDeletion(stream).each(options, null) : allAbsent(options);
    }

    static Reply xackdel(List<Bytes> words, Slot slot) {
        SlotStream stream = new SlotStream(slot);
        SlotGroup group = SlotGroup.find(stream, words.getFirst());
        Options options = optionsOf(words.subList(1, words.size()));
        return group != null ? new EntryDeletion(stream).each(options, group) : allAbsent(options);
    }

    private static Reply allAbsent(Options options) {
        return Reply.array(Collections.nCopies(options.ids.size(), ABSENT));
    }

    private static Options optionsOf(List<Bytes> words) {
        References references = null;
        List<Bytes> ids = null;
        int at = 0;
        while (at < words.size()) {
            String option = Argument.option(words.get(at++));
            if (option.equals("ids") && at < words.size()) {
                long count = Argument.integer(words.get(at++), 1, "ERR Number of IDs must be a positive integer");
                CommandException.unless(
                        count <= words.size() - at, "ERR The `numids` parameter must match the number of arguments");
                ids = words.subList(at, at + (int) count);
                at += ids.size();
            } else if (references == null) {
                references = switch (option) {
                    case "keepref" -> References.KEEPREF;
                    case "delref" -> References.DELREF;
                    case "acked" -> References.ACKED;
                    default -> throw CommandException.syntax();
                };
            } else {
                throw CommandException.syntax();
            }
        }
        if (ids == null) {
            throw CommandException.syntax();
        }
        return new Options(references == null ? References.KEEPREF : references, ids);
    }

    private static List<StreamId> idsOf(List<Bytes> words) {
        StreamVerbs.checkIds(words.size());
        return words.stream().map(StreamIds::exact).toList();
    }

    /** @param own the group that acknowledges the entries first, and leaves those alone that it has not pending */
    private Reply each(Options options, @Nullable SlotGroup own) {
        List<Holder> holders = holdersFor(options.references);
        List<Reply> replies = new ArrayList<>();
        for (StreamId id : idsOf(options.ids)) {
            if (own != null && !acknowledge(own, id)) {
                replies.add(ABSENT);
            } else if (options.references == References.ACKED
                    && holders.stream().anyMatch(each -> needs(each, id))) {
                replies.add(NEEDED);
            } else {
                if (options.references == References.DELREF) {
                    holders.forEach(each -> acknowledge(each.group, id));
                }
                replies.add(remove(id) > 0 || own != null ? DELETED : ABSENT);
            }
        }
        end();
        return Reply.array(replies);
    }

    private List<Holder> holdersFor(References references) {
        List<Holder> holders = new ArrayList<>();
        if (references != References.KEEPREF) {
            for (Group stored : stream.walk(Group.class, StreamRecords.GROUPS, false)) {
                SlotGroup group = new SlotGroup(stream, stored, stored.digest());
                holders.add(new Holder(
                        group,
                        references == References.ACKED
                                ? new PassedOrigins(
                                        new DoubtedDeliveries(group).takenBack().passed())
                                : null));
            }
        }
        return holders;
    }

    private boolean acknowledge(SlotGroup group, StreamId id) {
        Pending pending = group.pending(id);
        if (pending != null) {
            stream.remove(pending);
        }
        return pending != null;
    }

    /** A group also needs an entry that has arrived below its cursor, until it has delivered that entry. */
    private boolean needs(Holder holder, StreamId id) {
        Group state = holder.group.state();
        if (id.isAbove(state.cursor()) || holder.group.pending(id) != null) {
            return true;
        }
        boolean isLate = false;
        if (id.isAbove(state.start()) && holder.passed != null && !removed.contains(id)) {
            for (Entry entry : stream.entries(id, id, false)) {
                isLate |= !holder.passed.contains(entry.origin());
            }
        }
        return isLate;
    }

    /** Returns how many entries had the id. Two sides can each have added one. */
    private long remove(StreamId id) {
        long count = 0;
        if (!removed.contains(id)) {
            for (Entry entry : stream.entries(id, id, false)) {
                stream.remove(entry);
                removed.add(id);
                count++;
            }
        }
        return count;
    }

    private void end() {
        if (!removed.isEmpty()) {
            Meta old = stream.meta();
            StreamId highest = removed.stream().reduce(old.maxDeleted(), StreamId::max);
            stream.put(new Meta(old.floor().max(highest), highest, old.addedOffset()));
        }
    }
}
