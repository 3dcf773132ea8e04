package io.dotkv.commands.stream;

import static io.dotkv.commands.Verb.reader;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;

/** The subcommands of {@code XINFO}. An instance makes one reply. */
public final class StreamInfoVerbs {

    public static final List<Verb> ALL = List.of(
            reader(".xinfo-stream", -2, (words, slot) -> new StreamInfoVerbs(slot).ofStream(words)),
            reader(".xinfo-groups", 2, (_, slot) -> new StreamInfoVerbs(slot).ofGroups()),
            reader(".xinfo-consumers", 3, (words, slot) -> new StreamInfoVerbs(slot).ofConsumers(words.getFirst())));

    private static final long DEFAULT_COUNT = 10;

    private final SlotStream stream;
    private final StreamReplies replies = new StreamReplies();

    private StreamInfoVerbs(Slot slot) {
        this.stream = SlotStream.existing(slot);
    }

    /**
     * Clients expect the fields about the radix tree, although DotKV has no such tree. These fields report the length
     * of the stream in blocks of {@link StreamTrim#BLOCK} entries.
     */
    private Reply ofStream(List<Bytes> words) {
        long blocks = Math.ceilDiv(stream.length(), StreamTrim.BLOCK);
        StreamReplies.Fields fields = replies.fields()
                .with("length", stream.length())
                .with("radix-tree-keys", blocks)
                .with("radix-tree-nodes", blocks + 1)
                .with("last-generated-id", stream.lastId())
                .with("max-deleted-entry-id", stream.meta().maxDeleted())
                .with("entries-added", stream.entriesAdded())
                .with("recorded-first-entry-id", stream.firstId());
        if (words.isEmpty()) {
            return fields.with("groups", stream.groupIndex().groupCount())
                    .with("first-entry", replies.entry(stream.end(false)))
                    .with("last-entry", replies.entry(stream.end(true)))
                    .map();
        }
        long count = countOf(words);
        return fields.with("entries", replies.entries(stream.entriesAbove(StreamId.ZERO), count))
                .with("groups", each(groups(), group -> inFull(group, count)))
                .map();
    }

    /** Reads {@code FULL [COUNT count]}. */
    private static long countOf(List<Bytes> words) {
        boolean isCounted = words.size() == 3 && Argument.option(words.get(1)).equals("count");
        if (!Argument.option(words.getFirst()).equals("full") || (words.size() > 1 && !isCounted)) {
            throw CommandException.syntax();
        }
        long count = isCounted ? Argument.integer(words.get(2)) : DEFAULT_COUNT;
        return count < 0 ? DEFAULT_COUNT : count == 0 ? Long.MAX_VALUE : count;
    }

    private Reply inFull(SlotGroup group, long count) {
        SortedMap<Bytes, Long> counts = group.pendingCounts();
        List<Reply> ofGroup = new ArrayList<>();
        for (Iterator<Pending> rest = group.pending(StreamId.ZERO, StreamId.MAX).iterator();
                ofGroup.size() < count && rest.hasNext(); ) {
            Pending pending = rest.next();
            ofGroup.add(replies.row(
                    StreamReplies.id(pending.id()),
                    Reply.of(pending.consumer()),
                    Reply.of(pending.deliveredMillis()),
                    Reply.of(pending.deliveries())));
        }
        Map<Bytes, List<Reply>> byConsumer = new HashMap<>();
        stream.groupIndex()
                .forFirstPendingOfEach(
                        group.digest(),
                        count,
                        pending -> byConsumer
                                .computeIfAbsent(pending.consumer(), _ -> new ArrayList<>())
                                .add(replies.row(
                                        StreamReplies.id(pending.id()),
                                        Reply.of(pending.deliveredMillis()),
                                        Reply.of(pending.deliveries()))));
        Reply consumers = each(
                group.consumers(),
                consumer -> named(consumer.name())
                        .with("seen-time", consumer.seenMillis())
                        .with("active-time", consumer.activeMillis())
                        .with("pel-count", counts.getOrDefault(consumer.name(), 0L))
                        .with("pending", Reply.array(byConsumer.getOrDefault(consumer.name(), List.of())))
                        .map());
        return withProgress(named(group.state().name()), group.state())
                .with("pel-count", SlotGroup.total(counts))
                .with("pending", Reply.array(ofGroup))
                .with("consumers", consumers)
                .map();
    }

    private Reply ofGroups() {
        return each(groups(), group -> {
            StreamReplies.Fields sizes = named(group.state().name())
                    .with("consumers", stream.groupIndex().consumerCount(group.digest()))
                    .with("pending", group.pendingCount());
            return withProgress(sizes, group.state()).map();
        });
    }

    private Reply ofConsumers(Bytes name) {
        SlotGroup group = SlotGroup.existing(stream, name);
        SortedMap<Bytes, Long> counts = group.pendingCounts();
        return each(
                group.consumers(),
                consumer -> named(consumer.name())
                        .with("pending", counts.getOrDefault(consumer.name(), 0L))
                        .with("idle", since(consumer.seenMillis()))
                        .with("inactive", consumer.activeMillis() < 0 ? -1 : since(consumer.activeMillis()))
                        .map());
    }

    private long since(long millis) {
        return Math.max(0, stream.nowMillis() - millis);
    }

    private StreamReplies.Fields named(Bytes name) {
        return replies.fields().with("name", Reply.of(name));
    }

    private StreamReplies.Fields withProgress(StreamReplies.Fields fields, Group group) {
        GroupLag progress = GroupLag.of(stream, group);
        return fields.with("last-delivered-id", group.cursor())
                .with("entries-read", progress.read())
                .with("lag", progress.lag());
    }

    private List<SlotGroup> groups() {
        return stream.list(Group.class, StreamRecords.GROUPS).stream()
                .sorted(Comparator.comparing(Group::name))
                .map(group -> new SlotGroup(stream, group, group.digest()))
                .toList();
    }

    private static <T> Reply each(List<T> all, Function<T, Reply> describe) {
        return Reply.array(all.stream().map(describe).toList());
    }
}
