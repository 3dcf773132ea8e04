package io.dotkv.commands.stream;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Consumer;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group of the stream that a running command works on. The group is read and changed through the command's
 * {@code Slot}, which has the state of the key and collects the changes. Used by one thread.
 */
record SlotGroup(SlotStream stream, Group state, Bytes digest) {

    /** The keyspace notifications of a verb whose reply comes from {@link #answer}: one if the consumer is new. */
    static final Verb.Events NEW_CONSUMER = (_, executed) -> executed.reply() instanceof Reply.Items parts
                    && parts.items().getLast().equals(Reply.of(true))
            ? List.of(new KeyEvent(EventClass.STREAM, "xgroup-createconsumer"))
            : List.of();

    /** Names are limited because each pending entry repeats the name of its consumer. */
    private static final int MAX_NAME_BYTES = 1_024;

    /** A consumer that polls and gets nothing has its seen time written at most once in this interval. */
    private static final long SEEN_MILLIS = 1_000;

    static @Nullable SlotGroup find(SlotStream stream, Bytes name) {
        Bytes digest = Element.digestOf(name);
        Group state = stream.get(Group.class, StreamRecords.groupName(digest));
        return state == null ? null : new SlotGroup(stream, state, digest);
    }

    static SlotGroup existing(SlotStream stream, Bytes name) {
        SlotGroup group = find(stream, name);
        if (group == null) {
            throw new CommandException(CommandException.NO_GROUP);
        }
        return group;
    }

    static Bytes checked(Bytes name) {
        CommandException.unless(
                name.length() <= MAX_NAME_BYTES,
                "ERR the name of a group or consumer has at most " + MAX_NAME_BYTES + " bytes");
        return name;
    }

    @Nullable
    Pending pending(StreamId id) {
        return stream.get(Pending.class, StreamRecords.pendingName(digest, id));
    }

    Iterable<Pending> pending(StreamId first, StreamId last) {
        return stream.pending(digest, first, last);
    }

    Iterable<Pending> pendingOf(Bytes consumer, StreamId first, StreamId last) {
        return stream.pending(digest, consumer, first, last);
    }

    long pendingCount() {
        return stream.groupIndex().pendingCount(digest);
    }

    SortedMap<Bytes, Long> pendingCounts() {
        SortedMap<Bytes, Long> counts = new TreeMap<>();
        Allowance names = Allowance.ofReply();
        stream.groupIndex().forEachPendingCount(digest, (consumer, count) -> {
            names.take(consumer.length());
            counts.put(consumer, count);
        });
        return counts;
    }

    static long total(SortedMap<Bytes, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Makes an entry pending for a consumer. */
    void assign(Entry entry, Bytes consumer, long deliveredMillis, long deliveries) {
        stream.put(new Pending(digest, entry.id(), entry.origin(), checked(consumer), deliveredMillis, deliveries));
    }

    long idleMillis(Pending pending) {
        return Math.max(0, stream.nowMillis() - pending.deliveredMillis());
    }

    @Nullable
    Consumer consumer(Bytes name) {
        return stream.get(Consumer.class, StreamRecords.consumerName(digest, checked(name)));
    }

    List<Consumer> consumers() {
        return stream.consumers(digest);
    }

    /**
     * Updates the seen time of a consumer, or creates the consumer. Returns an array of two items: {@code reply}, and 1
     * if the consumer is new or 0 if not.
     *
     * @param isActive whether entries have become pending for the consumer
     */
    Reply answer(Bytes name, boolean isActive, Reply reply) {
        Consumer old = consumer(name);
        long now = stream.nowMillis();
        if (old == null || isActive || now - old.seenMillis() >= SEEN_MILLIS) {
            stream.put(new Consumer(digest, name, now, isActive ? now : old == null ? -1 : old.activeMillis()));
        }
        return StreamReplies.array(reply, Reply.of(old == null));
    }
}
