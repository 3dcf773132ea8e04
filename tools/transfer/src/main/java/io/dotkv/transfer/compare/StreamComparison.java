package io.dotkv.transfer.compare;

import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.transfer.redis.PageSize;
import io.dotkv.transfer.redis.SourceConnection;
import io.dotkv.transfer.redis.SourceStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Reads a stream at both sides, and compares what decides its future deliveries: the entries, the last id, the position
 * of each group, and each pending entry with its consumer and its number of deliveries. Idle times, counters and
 * consumers without pending entries are left out, since the replication of Redis does not keep all of them either.
 */
final class StreamComparison {

    private static final Fact END = new Fact("", List.of());

    private final SourceStream stream;
    private final Deque<Fact> unread = new ArrayDeque<>();
    private int count = PageSize.FIRST_COUNT;
    private boolean hasGroups;

    /** Something that both streams must have, at the same place in the order of their records. */
    private record Fact(String name, List<?> details) {}

    private StreamComparison(SourceConnection server, Bytes key) {
        this.stream = new SourceStream(server, key);
    }

    /** @param ifGroups runs if the streams are equal, and have groups */
    static Optional<String> difference(SourceConnection source, SourceConnection target, Bytes key, Runnable ifGroups) {
        StreamComparison ours = new StreamComparison(source, key);
        StreamComparison theirs = new StreamComparison(target, key);
        Fact one;
        do {
            one = ours.next();
            Fact other = theirs.next();
            if (!one.equals(other)) {
                return Optional.of("its " + (one.equals(END) ? other : one).name + " differs");
            }
        } while (!one.equals(END));
        if (ours.hasGroups) {
            ifGroups.run();
        }
        return Optional.empty();
    }

    private Fact next() {
        while (unread.isEmpty() && !stream.isAtEnd()) {
            List<StreamRecord> page = stream.next(count);
            page.forEach(this::note);
            count = PageSize.after(
                    count,
                    Math.max(1, page.size()),
                    page.stream().mapToLong(StreamComparison::sizeOf).sum());
        }
        return unread.isEmpty() ? END : unread.removeFirst();
    }

    private void note(StreamRecord record) {
        switch (record) {
            case StreamRecord.Entry entry -> unread.add(new Fact("entry " + entry.id(), entry.fields()));
            case StreamRecord.Meta meta -> unread.add(new Fact("last id", List.of(meta.floor())));
            case StreamRecord.Pending pending ->
                unread.add(new Fact(
                        "pending entry " + pending.id(),
                        List.of(pending.group(), pending.consumer(), pending.deliveries())));
            case StreamRecord.Group group -> {
                hasGroups = true;
                unread.add(new Fact(
                        "group "
                                + ContentComparison.shown(
                                        Bytes.copyOf(group.name().array())),
                        List.of(group.name(), group.cursor())));
            }
            case StreamRecord.Writer _, StreamRecord.Consumer _ -> {}
        }
    }

    private static long sizeOf(StreamRecord record) {
        return record instanceof StreamRecord.Entry entry
                ? entry.fields().stream().mapToLong(word -> word.length()).sum()
                : 0;
    }
}
