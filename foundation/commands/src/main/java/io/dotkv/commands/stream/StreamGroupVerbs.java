package io.dotkv.commands.stream;

import static io.dotkv.commands.Behavior.APPENDS;
import static io.dotkv.commands.Behavior.POPS;
import static io.dotkv.commands.Behavior.TRIMS;
import static io.dotkv.commands.EventClass.STREAM;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecord.Consumer;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Meta;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Consumer groups, and reads through them. The subcommands of {@code XGROUP} take the same arguments as in Redis. These
 * verbs differ:
 *
 * <ul>
 *   <li>{@code .xgroup-destroy} and {@code .xgroup-delconsumer} work in steps. The first argument is the count that the
 *       previous step has replied. The reply is the new count, and 1 if another step has to follow. The last count is
 *       the reply of Redis: 1 if the group was destroyed, or the number of pending entries that the consumer had.
 *   <li>{@code .xreadgroup GROUP CONSUMER ID COUNT [NOACK]} replies with the entries, and with 1 for a new consumer.
 *   <li>{@code .xready GROUP ID} only reads. It fails where {@code .xreadgroup} would fail, and replies 1 if that verb
 *       may have something to return or to change.
 * </ul>
 */
public final class StreamGroupVerbs {

    public static final List<Verb> ALL = List.of(
            writer(".xgroup-create", -4, APPENDS, STREAM.event("xgroup-create"), StreamGroupVerbs::create),
            writer(".xgroup-setid", -4, APPENDS, STREAM.event("xgroup-setid"), StreamGroupVerbs::setId),
            writer(".xgroup-destroy", 4, APPENDS, STREAM.event("xgroup-destroy"), StreamGroupVerbs::destroy),
            writer(
                    ".xgroup-createconsumer",
                    4,
                    TRIMS,
                    STREAM.event("xgroup-createconsumer"),
                    StreamGroupVerbs::createConsumer),
            writer(
                    ".xgroup-delconsumer",
                    5,
                    TRIMS,
                    STREAM.event("xgroup-delconsumer"),
                    StreamGroupVerbs::deleteConsumer),
            writer(".xreadgroup", -6, POPS, SlotGroup.NEW_CONSUMER, StreamGroupVerbs::read),
            reader(".xready", 4, StreamGroupVerbs::isReady));

    private StreamGroupVerbs() {}

    /** The words of {@code CREATE} and {@code SETID} after the group and the id. */
    private record Options(boolean makesStream, long entriesRead) {

        static Options of(List<Bytes> words, boolean isCreate) {
            boolean makesStream = false;
            long read = GroupLag.UNKNOWN;
            for (Iterator<Bytes> rest = words.listIterator(2); rest.hasNext(); ) {
                String option = Argument.option(rest.next());
                if (isCreate && option.equals("mkstream")) {
                    makesStream = true;
                } else if (option.equals("entriesread")) {
                    read = Argument.integer(Argument.next(rest));
                    CommandException.unless(
                            read >= GroupLag.UNKNOWN, "ERR value for ENTRIESREAD must be positive or -1");
                } else {
                    throw CommandException.syntax();
                }
            }
            return new Options(makesStream, read);
        }
    }

    private static SlotStream existing(Slot slot) {
        SlotStream stream = new SlotStream(slot);
        CommandException.unless(
                stream.exists(),
                "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.");
        return stream;
    }

    private static Reply create(List<Bytes> words, Slot slot) {
        Options options = Options.of(words, true);
        SlotStream stream = options.makesStream ? new SlotStream(slot) : existing(slot);
        Group group = placed(stream, words, options, StreamIds::exact);
        CommandException.unless(
                SlotGroup.find(stream, group.name()) == null, "BUSYGROUP Consumer Group name already exists");
        if (!stream.exists()) {
            // This record keeps the empty stream in existence after its groups are destroyed.
            stream.put(Meta.NONE);
        }
        stream.put(group);
        return Reply.OK;
    }

    private static Reply setId(List<Bytes> words, Slot slot) {
        Options options = Options.of(words, false);
        SlotStream stream = SlotGroup.existing(existing(slot), words.getFirst()).stream();
        stream.put(placed(stream, words, options, word -> StreamIds.bound(word, 0)));
        return Reply.OK;
    }

    /**
     * A group at the position that the arguments give. {@code $} skips only the entries that this replica knows of. An
     * entry that arrives later from another replica is delivered, whatever its id.
     */
    private static Group placed(SlotStream stream, List<Bytes> words, Options options, Function<Bytes, StreamId> idOf) {
        Bytes name = SlotGroup.checked(words.getFirst());
        if (!StreamIds.is(words.get(1), '$')) {
            return Group.after(name, idOf.apply(words.get(1)), options.entriesRead);
        }
        PassedOrigins known = new PassedOrigins(List.of());
        stream.writers().forEach(writer -> known.add(writer.token(), 1, writer.count()));
        return new Group(name, StreamId.ZERO, stream.lastId(), options.entriesRead, known.runs());
    }

    /** The group's own record is removed last, so that the command can be repeated after a failure. */
    private static Reply destroy(List<Bytes> words, Slot slot) {
        SlotStream stream = existing(slot);
        SlotGroup group = SlotGroup.find(stream, words.get(1));
        if (group == null) {
            return step(0, false);
        }
        int removed = 0;
        for (Range range : List.of(
                StreamRecords.pending(group.digest(), StreamId.ZERO, StreamId.MAX),
                StreamRecords.consumers(group.digest()))) {
            for (StreamRecord record : stream.walk(StreamRecord.class, range, false)) {
                if (removed++ == SlotStream.STEP) {
                    return step(0, true);
                }
                stream.remove(record);
            }
        }
        stream.remove(group.state());
        return step(1, false);
    }

    private static Reply createConsumer(List<Bytes> words, Slot slot) {
        SlotGroup group = SlotGroup.existing(existing(slot), words.getFirst());
        boolean isNew = group.consumer(words.get(1)) == null;
        if (isNew) {
            group.stream().put(new Consumer(group.digest(), words.get(1), slot.nowMillis(), -1));
        }
        return Reply.of(isNew);
    }

    private static Reply deleteConsumer(List<Bytes> words, Slot slot) {
        long before = Argument.count(words.getFirst());
        SlotGroup group = SlotGroup.existing(existing(slot), words.get(1));
        int removed = 0;
        for (Pending pending : group.pendingOf(words.get(2), StreamId.ZERO, StreamId.MAX)) {
            if (removed == SlotStream.STEP) {
                return step(before + removed, true);
            }
            group.stream().remove(pending);
            removed++;
        }
        Consumer consumer = group.consumer(words.get(2));
        if (consumer != null) {
            group.stream().remove(consumer);
        }
        return step(before + removed, false);
    }

    private static Reply step(long total, boolean hasMore) {
        return StreamReplies.array(Reply.of(total), Reply.of(hasMore));
    }

    private static Reply read(List<Bytes> words, Slot slot) {
        SlotGroup group = SlotGroup.existing(new SlotStream(slot), words.getFirst());
        Bytes consumer = words.get(1);
        StreamId after = historyAfter(words.get(2));
        long count = Math.min(Argument.count(words.get(3)), SlotStream.STEP);
        if (after != null) {
            return group.answer(consumer, false, history(group, consumer, after, count));
        }
        DoubtedDeliveries doubted = new DoubtedDeliveries(group);
        GroupDelivery delivery = new GroupDelivery(group.stream(), doubted.takenBack(), count);
        List<Entry> pending = words.size() > 4 ? List.of() : delivery.entries();
        pending.forEach(entry -> group.assign(entry, consumer, slot.nowMillis(), 1));
        Group advanced = delivery.advanced();
        if (doubted.exist() || !advanced.equals(group.state())) {
            group.stream().put(advanced);
        }
        return group.answer(
                consumer,
                !pending.isEmpty(),
                Reply.array(delivery.entries().stream().map(StreamReplies::of).toList()));
    }

    private static Reply isReady(List<Bytes> words, Slot slot) {
        SlotGroup group = SlotGroup.existing(new SlotStream(slot), words.getFirst());
        return Reply.of(historyAfter(words.get(1)) != null
                || new DoubtedDeliveries(group).exist()
                || !new GroupDelivery(group.stream(), group.state(), 1)
                        .advanced()
                        .equals(group.state()));
    }

    /** The id after which a consumer reads its pending entries again; null if it asks for new entries. */
    private static @Nullable StreamId historyAfter(Bytes word) {
        if (StreamIds.is(word, '$') || StreamIds.is(word, '+')) {
            String sign = Argument.shown(word);
            throw new CommandException("ERR The " + sign
                    + " ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The "
                    + sign + " ID would just return an empty result set.");
        }
        return StreamIds.is(word, '>') ? null : StreamIds.exact(word);
    }

    /**
     * Delivers the pending entries of a consumer again. An entry that has not reached this replica yet is left out,
     * because the consumer would take it for deleted and acknowledge it.
     */
    private static Reply history(SlotGroup group, Bytes consumer, StreamId after, long count) {
        StreamReplies room = new StreamReplies();
        List<Reply> found = new ArrayList<>();
        long left = SlotStream.STEP;
        for (Iterator<Pending> rest =
                        group.pendingOf(consumer, after, StreamId.MAX).iterator();
                found.size() < count && left > 0 && rest.hasNext(); ) {
            Pending pending = rest.next();
            if (pending.id().equals(after)) {
                continue;
            }
            left--;
            Entry entry = group.stream().entry(pending.id(), pending.origin());
            if (entry != null) {
                if (!room.admit(entry)) {
                    break;
                }
                group.assign(entry, consumer, group.stream().nowMillis(), pending.deliveries() + 1);
                found.add(StreamReplies.of(entry));
            } else if (!group.stream().mayArrive(pending.origin())) {
                found.add(StreamReplies.array(StreamReplies.id(pending.id()), Reply.NIL_ARRAY));
            }
        }
        return Reply.array(found);
    }
}
