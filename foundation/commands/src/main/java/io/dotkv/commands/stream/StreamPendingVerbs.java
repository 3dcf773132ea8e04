package io.dotkv.commands.stream;

import static io.dotkv.commands.Behavior.POPS;
import static io.dotkv.commands.Behavior.TRIMS;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The verbs for the pending entries of a stream: those that a consumer group has delivered, and that are not yet
 * acknowledged. All verbs take the same arguments as in Redis. Verbs whose names begin with a dot are internal: the
 * Redis command of that name runs them. {@code .xclaim} and {@code .xautoclaim} reply with two items: the reply of
 * Redis, and whether the consumer is new.
 */
public final class StreamPendingVerbs {

    public static final List<Verb> ALL = List.of(
            writer("xack", -4, TRIMS, Verb.Events.NONE, StreamPendingVerbs::acknowledge),
            writer(".xclaim", -6, POPS, SlotGroup.NEW_CONSUMER, StreamPendingVerbs::claim),
            writer(".xautoclaim", -6, POPS, SlotGroup.NEW_CONSUMER, StreamPendingVerbs::claimIdle),
            reader(
                    ".xpending",
                    -3,
                    (words, slot) -> words.size() == 1 ? summary(groupOf(words, slot)) : list(words, slot)));

    private static final int DEFAULT_CLAIMS = 100;
    private static final int LOOKS_PER_CLAIM = 10;

    private StreamPendingVerbs() {}

    private static SlotGroup groupOf(List<Bytes> words, Slot slot) {
        return SlotGroup.existing(new SlotStream(slot), words.getFirst());
    }

    private static Reply acknowledge(List<Bytes> words, Slot slot) {
        SlotGroup group = SlotGroup.find(new SlotStream(slot), words.getFirst());
        StreamVerbs.checkIds(words.size() - 1);
        long removed = 0;
        for (int at = 1; group != null && at < words.size(); at++) {
            Pending pending = group.pending(StreamIds.exact(words.get(at)));
            if (pending != null) {
                group.stream().remove(pending);
                removed++;
            }
        }
        return Reply.of(removed);
    }

    private static Reply summary(SlotGroup group) {
        SortedMap<Bytes, Long> counts = group.pendingCounts();
        if (counts.isEmpty()) {
            return StreamReplies.array(Reply.of(0), Reply.NIL, Reply.NIL, Reply.NIL_ARRAY);
        }
        StreamReplies replies = new StreamReplies();
        List<Reply> consumers = new ArrayList<>();
        counts.forEach((name, count) -> consumers.add(replies.row(Reply.of(name), Reply.of(Argument.of(count)))));
        return StreamReplies.array(
                Reply.of(SlotGroup.total(counts)), end(group, false), end(group, true), Reply.array(consumers));
    }

    private static Reply end(SlotGroup group, boolean isLast) {
        Range all = StreamRecords.pending(group.digest(), StreamId.ZERO, StreamId.MAX);
        return StreamReplies.id(group.stream()
                .walk(Pending.class, all, isLast)
                .iterator()
                .next()
                .id());
    }

    /** Reads {@code group [IDLE millis] first last count [consumer]}. */
    private static Reply list(List<Bytes> words, Slot slot) {
        if (words.size() < 4 || words.size() > 7) {
            throw CommandException.syntax();
        }
        boolean hasIdle = Argument.option(words.get(1)).equals("idle");
        long idleMillis = hasIdle ? Argument.integer(words.get(2)) : 0;
        List<Bytes> range = words.subList(hasIdle ? 3 : 1, words.size());
        if (range.size() < 3) {
            throw CommandException.syntax();
        }
        long count = Argument.integer(range.get(2));
        StreamId first = StreamIds.first(range.get(0));
        StreamId last = StreamIds.last(range.get(1));
        SlotGroup group = groupOf(words, slot);
        StreamReplies replies = new StreamReplies();
        List<Reply> rows = new ArrayList<>();
        Iterable<Pending> asked =
                range.size() == 3 ? group.pending(first, last) : group.pendingOf(range.get(3), first, last);
        for (Iterator<Pending> rest = asked.iterator(); rows.size() < count && rest.hasNext(); ) {
            Pending each = rest.next();
            if (group.idleMillis(each) >= idleMillis) {
                rows.add(replies.row(
                        StreamReplies.id(each.id()),
                        Reply.of(each.consumer()),
                        Reply.of(group.idleMillis(each)),
                        Reply.of(each.deliveries())));
            }
        }
        return Reply.array(rows);
    }

    private static Reply claim(List<Bytes> words, Slot slot) {
        SlotGroup group = groupOf(words, slot);
        Claim claim = new Claim(words, "XCLAIM", slot.nowMillis());
        List<StreamId> ids = words.stream()
                .skip(3)
                .takeWhile(word -> StreamIds.ifExact(word) != null)
                .map(StreamIds::exact)
                .toList();
        StreamVerbs.checkIds(ids.size());
        for (Iterator<Bytes> rest = words.listIterator(3 + ids.size()); rest.hasNext(); ) {
            claim.readOption(rest, slot.nowMillis());
        }
        for (StreamId id : ids) {
            CommandException.unless(claim.attempt(group, id, group.pending(id)), Allowance.REPLY_TOO_LARGE);
        }
        if (claim.cursor.isAbove(group.state().cursor())) {
            group.stream()
                    .put(Group.after(
                            group.state().name(), claim.cursor, group.state().entriesRead()));
        }
        return group.answer(claim.consumer, !claim.claimed.isEmpty(), Reply.array(claim.claimed));
    }

    private static Reply claimIdle(List<Bytes> words, Slot slot) {
        Claim claim = new Claim(words, "XAUTOCLAIM", slot.nowMillis());
        StreamId first = StreamIds.first(words.get(3));
        long count = DEFAULT_CLAIMS;
        for (Iterator<Bytes> rest = words.listIterator(4); rest.hasNext(); ) {
            switch (Argument.option(rest.next())) {
                case "count" -> count = claimsOf(Argument.next(rest));
                case "justid" -> claim.isIdOnly = true;
                default -> throw CommandException.syntax();
            }
        }
        SlotGroup group = groupOf(words, slot);
        StreamId next = StreamId.ZERO;
        long looks = Math.min(count * LOOKS_PER_CLAIM, SlotStream.STEP);
        for (Pending pending : group.pending(first, StreamId.MAX)) {
            if (looks-- == 0
                    || claim.claimed.size() + (long) claim.deleted.size() == count
                    || !claim.attempt(group, pending.id(), pending)) {
                next = pending.id();
                break;
            }
        }
        return group.answer(
                claim.consumer,
                !claim.claimed.isEmpty(),
                StreamReplies.array(StreamReplies.id(next), Reply.array(claim.claimed), Reply.array(claim.deleted)));
    }

    private static long claimsOf(Bytes word) {
        long count = Argument.asInteger(word).orElse(0);
        CommandException.unless(count > 0 && count <= Long.MAX_VALUE / 16, "ERR COUNT must be > 0");
        return count;
    }

    /** The options of one {@code XCLAIM} or {@code XAUTOCLAIM}, and what the command has found so far. */
    private static final class Claim {
        final Bytes consumer;
        final long idleMillis;
        final StreamReplies room = new StreamReplies();
        final List<Reply> claimed = new ArrayList<>();
        final List<Reply> deleted = new ArrayList<>();
        boolean isIdOnly;
        boolean isForced;
        long deliveredMillis;
        long deliveries = -1;
        StreamId cursor = StreamId.ZERO;

        Claim(List<Bytes> words, String command, long nowMillis) {
            consumer = words.get(1);
            idleMillis =
                    Argument.integer(words.get(2), Long.MIN_VALUE, "ERR Invalid min-idle-time argument for " + command);
            deliveredMillis = nowMillis;
        }

        void readOption(Iterator<Bytes> rest, long nowMillis) {
            Bytes word = rest.next();
            String option = Argument.option(word);
            switch (rest.hasNext() || option.equals("force") || option.equals("justid") ? option : "") {
                case "force" -> isForced = true;
                case "justid" -> isIdOnly = true;
                case "idle" -> deliveredMillis = nowMillis - number(rest.next(), "IDLE");
                case "time" -> deliveredMillis = number(rest.next(), "TIME");
                case "retrycount" -> deliveries = number(rest.next(), "RETRYCOUNT");
                case "lastid" -> cursor = StreamIds.exact(rest.next());
                default -> throw new CommandException("ERR Unrecognized XCLAIM option '" + Argument.shown(word) + "'");
            }
            deliveredMillis = deliveredMillis < 0 ? nowMillis : Math.min(deliveredMillis, nowMillis);
        }

        private static long number(Bytes word, String option) {
            return Argument.integer(word, Long.MIN_VALUE, "ERR Invalid " + option + " option argument for XCLAIM");
        }

        /**
         * Gives an idle entry to the consumer, or removes the pending record of a deleted entry. An entry can also be
         * absent because it has not reached this replica yet. If that is possible, its pending record stays. Returns
         * false if the reply has no room for the entry.
         */
        boolean attempt(SlotGroup group, StreamId id, @Nullable Pending pending) {
            Entry entry = group.stream().entry(id, pending == null ? Origin.UNKNOWN : pending.origin());
            if (entry == null) {
                if (pending != null && !group.stream().mayArrive(pending.origin())) {
                    group.stream().remove(pending);
                    deleted.add(StreamReplies.id(id));
                }
            } else if (pending == null ? isForced : group.idleMillis(pending) >= idleMillis) {
                if (!isIdOnly && !room.admit(entry)) {
                    return false;
                }
                long counted = (pending == null ? 1 : pending.deliveries()) + (isIdOnly ? 0 : 1);
                group.assign(entry, consumer, deliveredMillis, deliveries < 0 ? counted : deliveries);
                claimed.add(isIdOnly ? StreamReplies.id(id) : StreamReplies.of(entry));
            }
            return true;
        }
    }
}
