package io.dotkv.commands.stream;

import static io.dotkv.commands.Behavior.APPENDS;
import static io.dotkv.commands.Behavior.TRIMS;
import static io.dotkv.commands.EventClass.STREAM;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Meta;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Writer;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The verbs for the entries of streams. The Redis port builds {@code XREAD} and {@code XTRIM} from these internal
 * verbs:
 *
 * <ul>
 *   <li>{@code .xread ID COUNT} replies with the entries above an id, and with that id. For {@code $} the replied id is
 *       the stream's last id. The verb returns fewer entries if the reply is full.
 *   <li>{@code .xnews ID...} replies 1 if {@code .xread} would find an entry for one of the ids, and otherwise 0.
 *   <li>{@code .xtrim REMOVED OPTION...} takes one step of a trim whose earlier steps have removed {@code REMOVED}
 *       entries. It replies with the new total, and with 1 if another step has to follow.
 * </ul>
 */
public final class StreamVerbs {

    public static final List<Verb> ALL = List.of(
            writer("xadd", -5, APPENDS, STREAM.event("xadd"), StreamVerbs::add),
            writer("xdel", -3, TRIMS, STREAM.event("xdel"), EntryDeletion::xdel),
            writer("xdelex", -5, TRIMS, StreamVerbs::deletions, EntryDeletion::xdelex),
            writer("xackdel", -6, TRIMS, StreamVerbs::deletions, EntryDeletion::xackdel),
            writer("xsetid", -3, TRIMS, STREAM.event("xsetid"), StreamVerbs::setId),
            writer(".xtrim", -5, TRIMS, STREAM.event("xtrim"), StreamVerbs::trim),
            reader("xlen", 2, (_, slot) -> Reply.of(new SlotStream(slot).length())),
            reader("xrange", -4, (words, slot) -> range(words, slot, false)),
            reader("xrevrange", -4, (words, slot) -> range(words, slot, true)),
            reader(".xread", 4, StreamVerbs::read),
            reader(".xnews", -3, StreamVerbs::hasNews));

    private StreamVerbs() {}

    private static List<KeyEvent> deletions(List<Bytes> words, Executed executed) {
        return executed.reply() instanceof Reply.Items each && each.items().contains(EntryDeletion.DELETED)
                ? STREAM.event("xdel").of(words, executed)
                : List.of();
    }

    private static Reply add(List<Bytes> words, Slot slot) {
        StreamTrim trim = new StreamTrim();
        boolean creates = true;
        int at = 0;
        for (int taken = 1; taken > 0 && at < words.size(); at += taken) {
            boolean isFlag = Argument.option(words.get(at)).equals("nomkstream");
            creates &= !isFlag;
            taken = isFlag ? 1 : trim.read(words.subList(at, words.size()));
        }
        StreamIds.Requested requested =
                at == words.size() || StreamIds.is(words.get(at), '*') ? null : StreamIds.Requested.of(words.get(at));
        trim.check(true);
        if (words.size() - at < 3 || (words.size() - at) % 2 == 0) {
            throw CommandException.arity("xadd");
        }
        CommandException.unless(
                requested == null
                        || requested.isSequenceOpen()
                        || requested.id().isAbove(StreamId.ZERO),
                "ERR The ID specified in XADD must be greater than 0-0");
        Allowance.ofChange().expect(words.size() - at);
        SlotStream stream = new SlotStream(slot);
        return creates || stream.exists()
                ? append(stream, nextOf(stream, slot, requested), words.subList(at + 1, words.size()), trim)
                : Reply.NIL;
    }

    /**
     * Each actor that adds entries to a stream is a <i>writer</i>, and has a record in the stream that counts those
     * entries. Returns this actor's record as it will be after one more entry.
     */
    private static Writer nextOf(SlotStream stream, Slot slot, StreamIds.@Nullable Requested requested) {
        long actor = slot.writer();
        Writer old = stream.get(Writer.class, StreamRecords.writerName(actor));
        if (old == null) {
            long token = slot.id().high() ^ Long.rotateLeft(slot.id().low(), Integer.SIZE);
            old = new Writer(actor, token, 0, StreamId.ZERO, StreamId.ZERO);
        }
        StreamId id = requested == null
                ? StreamIds.automatic(stream.lastId().max(old.lastAutomatic()), slot.nowMillis(), actor)
                : requested.above(stream.lastId());
        return new Writer(
                old.actor(), old.token(), nextNumber(stream, old), id, requested == null ? id : old.lastAutomatic());
    }

    /**
     * The number of a writer's next entry. A concurrent {@code COPY} or {@code RENAME} onto the key can bring back an
     * older record of the writer, so entries above its count may exist. An exponential search finds the first free
     * number.
     */
    private static long nextNumber(SlotStream stream, Writer writer) {
        long taken = writer.count();
        long stride = 1;
        for (; stream.entry(new Origin(writer.token(), taken + stride)) != null; stride *= 2) {
            taken += stride;
        }
        for (stride /= 2; stride > 0; stride /= 2) {
            taken += stream.entry(new Origin(writer.token(), taken + stride)) != null ? stride : 0;
        }
        return taken + 1;
    }

    /**
     * Adds an entry. The writer's record is written last, so that a replica with all events before that record is sure
     * to have received the entry. If the entry is absent at such a replica, it was deleted, and is not still on its
     * way.
     */
    private static Reply append(SlotStream stream, Writer writer, List<Bytes> fields, StreamTrim trim) {
        long due = trim.due(stream, writer.latest(), 0);
        long removed = trim.removeLowest(stream, due).removed();
        Entry entry = new Entry(writer.latest(), new Origin(writer.token(), writer.count()), fields);
        if (removed < due && removed == stream.length() && !trim.spares(stream, entry)) {
            raiseFloor(stream, writer.latest());
        } else {
            stream.put(entry);
        }
        stream.put(writer);
        return StreamReplies.id(writer.latest());
    }

    private static void raiseFloor(SlotStream stream, StreamId floor) {
        stream.put(new Meta(floor, stream.meta().maxDeleted(), stream.meta().addedOffset()));
    }

    private static Reply trim(List<Bytes> words, Slot slot) {
        long before = Argument.count(words.getFirst());
        StreamTrim trim = new StreamTrim();
        for (int at = 1; at < words.size(); ) {
            int taken = trim.read(words.subList(at, words.size()));
            if (taken == 0) {
                throw CommandException.syntax();
            }
            at += taken;
        }
        trim.check(false);
        SlotStream stream = new SlotStream(slot);
        StreamTrim.Step step = trim.removeLowest(stream, trim.due(stream, null, before));
        // A trim that has kept entries for a consumer group, or has emptied the stream, may have removed the highest
        // entry. The stream's last id is then stored separately, so that new ids stay above it.
        if (step.removed() > 0 && (step.hasSpared() || step.removed() == stream.length())) {
            raiseFloor(stream, stream.lastId());
        }
        return StreamReplies.array(Reply.of(before + step.removed()), Reply.of(step.hasMore()));
    }

    /** Limits the number of ids in one command, because each id costs a search. */
    static void checkIds(int count) {
        CommandException.unless(count <= Allowance.MAX_IDS, Allowance.CHANGE_TOO_LARGE);
    }

    private static Reply setId(List<Bytes> words, Slot slot) {
        StreamId id = StreamIds.exact(words.getFirst());
        StreamId deleted = StreamId.ZERO;
        long added = -1;
        for (Iterator<Bytes> rest = words.listIterator(1); rest.hasNext(); ) {
            switch (Argument.option(rest.next())) {
                case "entriesadded" -> {
                    added = Argument.integer(Argument.next(rest));
                    CommandException.unless(added >= 0, "ERR entries_added must be positive");
                }
                case "maxdeletedid" -> {
                    deleted = StreamIds.exact(Argument.next(rest));
                    requireAtLeast(id, deleted, "the provided max_deleted_entry_id");
                }
                default -> throw CommandException.syntax();
            }
        }
        SlotStream stream = SlotStream.existing(slot);
        Meta old = stream.meta();
        requireAtLeast(id, old.maxDeleted(), "current max_deleted_entry_id");
        requireAtLeast(id, stream.topId(), "the target stream top item");
        CommandException.unless(
                added < 0 || added >= stream.length(),
                "ERR The entries_added specified in XSETID is smaller than the target stream length");
        stream.put(new Meta(
                id,
                deleted.equals(StreamId.ZERO) ? old.maxDeleted() : deleted,
                added < 0 ? old.addedOffset() : added - stream.written()));
        for (Group group : stream.list(Group.class, StreamRecords.GROUPS)) {
            if (group.cursor().isAbove(id)) {
                // New entries can now get ids below the group's cursor, the highest id that it has delivered. A group
                // also delivers unseen entries below its cursor, because they may have arrived late from another
                // replica. The new entries must not be taken for such, so the group is reset to deliver only entries
                // above its cursor.
                stream.put(Group.after(group.name(), group.cursor(), group.entriesRead()));
            }
        }
        return Reply.OK;
    }

    private static void requireAtLeast(StreamId id, StreamId least, String what) {
        CommandException.unless(!least.isAbove(id), "ERR The ID specified in XSETID is smaller than " + what);
    }

    private static Reply range(List<Bytes> words, Slot slot, boolean isReverse) {
        StreamId first = StreamIds.first(words.get(isReverse ? 1 : 0));
        StreamId last = StreamIds.last(words.get(isReverse ? 0 : 1));
        long count = Long.MAX_VALUE;
        for (Iterator<Bytes> rest = words.listIterator(2); rest.hasNext(); ) {
            if (!Argument.option(rest.next()).equals("count")) {
                throw CommandException.syntax();
            }
            count = Argument.integer(Argument.next(rest));
        }
        SlotStream stream = new SlotStream(slot);
        return stream.exists() && count <= 0
                ? Reply.NIL_ARRAY
                : new StreamReplies().entries(stream.entries(first, last, isReverse), count);
    }

    private static Reply read(List<Bytes> words, Slot slot) {
        SlotStream stream = new SlotStream(slot);
        if (StreamIds.is(words.getFirst(), '$')) {
            return StreamReplies.array(StreamReplies.array(), StreamReplies.id(stream.lastId()));
        }
        long count = Argument.count(words.getLast());
        StreamReplies room = new StreamReplies();
        List<Reply> found = new ArrayList<>();
        for (Iterator<Entry> rest = news(stream, words.getFirst()); found.size() < count && rest.hasNext(); ) {
            Entry entry = rest.next();
            if (!room.admit(entry)) {
                break;
            }
            found.add(StreamReplies.of(entry));
        }
        return StreamReplies.array(Reply.array(found), Reply.of(words.getFirst()));
    }

    private static Reply hasNews(List<Bytes> ids, Slot slot) {
        SlotStream stream = new SlotStream(slot);
        return Reply.of(ids.stream().anyMatch(id -> news(stream, id).hasNext()));
    }

    private static Iterator<Entry> news(SlotStream stream, Bytes id) {
        CommandException.unless(
                !StreamIds.is(id, '>'),
                "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");
        StreamId last = StreamIds.is(id, '+') ? stream.lastId() : null;
        return last == null
                ? new EntriesInOrder(stream, StreamIds.exact(id))
                : stream.entries(last, last, false).iterator();
    }
}
