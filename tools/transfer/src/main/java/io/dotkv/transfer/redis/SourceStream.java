package io.dotkv.transfer.redis;

import static io.dotkv.transfer.redis.SourceConnection.bytes;
import static io.dotkv.transfer.redis.SourceConnection.list;
import static io.dotkv.transfer.redis.SourceConnection.number;
import static io.dotkv.transfer.redis.SourceConnection.text;

import com.google.common.collect.Lists;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.transfer.RecordCodec;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stream of the source as records, page by page: its entries, its last id, and then each consumer group, in the
 * order of their names, with its consumers and pending entries. The position of a group is read before its pending
 * entries, so an entry that the source delivers meanwhile is delivered again, and not lost. One thread.
 */
public final class SourceStream {
    private final SourceConnection source;
    private final Bytes name;
    private final long token = new SecureRandom().nextLong();

    /** Each takes the size of a page, and can add further steps. */
    private final Deque<IntFunction<List<StreamRecord>>> steps = new ArrayDeque<>();

    private long entries;
    private StreamId latest = StreamId.ZERO;

    public SourceStream(SourceConnection source, Bytes name) {
        this.source = source;
        this.name = name;
        steps.add(this::readEntries);
    }

    public boolean isAtEnd() {
        return steps.isEmpty();
    }

    /** Can be empty before the end. */
    public List<StreamRecord> next(int count) {
        return steps.removeFirst().apply(count);
    }

    private List<StreamRecord> readEntries(int count) {
        List<StreamRecord> records = new ArrayList<>();
        for (Object each : list(source.call("XRANGE", name, latest.next(), "+", "COUNT", count))) {
            List<?> entry = parts(each, 2);
            latest = id(entry.getFirst());
            records.add(new StreamRecord.Entry(
                    latest,
                    new StreamRecord.Origin(token, ++entries),
                    list(entry.getLast()).stream().map(SourceStream::word).toList()));
        }
        steps.add(records.size() < count || latest.equals(StreamId.MAX) ? _ -> readState() : this::readEntries);
        return records;
    }

    /** Servers before Redis 7 lack the counts, and the highest deleted id. */
    private List<StreamRecord> readState() {
        Map<String, Object> stream = facts(source.call("XINFO", "STREAM", name));
        Object deleted = stream.get("max-deleted-entry-id");
        List<StreamRecord> records = new ArrayList<>();
        records.add(new StreamRecord.Meta(
                id(stream.get("last-generated-id")),
                deleted == null ? StreamId.ZERO : id(deleted),
                number(stream.getOrDefault("entries-added", entries)) - entries));
        records.add(new StreamRecord.Writer(0, token, entries, latest, StreamId.ZERO));
        List<Map<String, Object>> groups = list(source.call("XINFO", "GROUPS", name)).stream()
                .map(SourceStream::facts)
                .sorted(Comparator.comparing(facts -> bytes(facts.get("name"))))
                .toList();
        for (Map<String, Object> facts : groups) {
            Bytes group = bytes(facts.get("name"));
            StreamRecord.Group record = StreamRecord.Group.after(
                    RecordCodec.stored(group),
                    id(facts.get("last-delivered-id")),
                    number(facts.getOrDefault("entries-read", -1L)));
            steps.add(count -> readPending(group, record, StreamId.ZERO, count));
            steps.add(_ -> readConsumers(group, record));
            steps.add(_ -> List.of(record));
        }
        return records;
    }

    private List<StreamRecord> readPending(Bytes group, StreamRecord.Group record, StreamId from, int count) {
        List<StreamRecord.Pending> page = list(source.call("XPENDING", name, group, from, "+", count)).stream()
                .map(each -> parts(each, 4))
                .map(each -> new StreamRecord.Pending(
                        record.digest(),
                        id(each.get(0)),
                        StreamRecord.Origin.UNKNOWN,
                        word(each.get(1)),
                        // Redis gives -1 for an entry that XNACK has released, which any consumer may claim at once.
                        number(each.get(2)) < 0 ? 0 : ago(number(each.get(2))),
                        number(each.get(3))))
                .toList();
        if (page.size() >= count && !page.getLast().id().equals(StreamId.MAX)) {
            steps.addFirst(
                    more -> readPending(group, record, page.getLast().id().next(), more));
        }
        return List.copyOf(page);
    }

    private List<StreamRecord> readConsumers(Bytes group, StreamRecord.Group record) {
        List<StreamRecord> records = new ArrayList<>();
        for (Object each : list(source.call("XINFO", "CONSUMERS", name, group))) {
            Map<String, Object> facts = facts(each);
            long idle = number(facts.get("idle"));
            long inactive = number(facts.getOrDefault("inactive", idle));
            records.add(new StreamRecord.Consumer(
                    record.digest(), word(facts.get("name")), ago(idle), inactive < 0 ? -1 : ago(inactive)));
        }
        return records;
    }

    private static long ago(long millis) {
        return Math.max(0, System.currentTimeMillis() - millis);
    }

    /** Of a reply in which labels and values alternate, without the values that are nil. */
    public static Map<String, Object> facts(@Nullable Object reply) {
        Map<String, Object> facts = new HashMap<>();
        for (List<?> pair : Lists.partition(list(reply), 2)) {
            if (pair.getLast() != null) {
                facts.put(text(pair.getFirst()), pair.getLast());
            }
        }
        return facts;
    }

    private static List<?> parts(@Nullable Object reply, int count) {
        if (list(reply).size() < count) {
            throw SourceConnection.strange();
        }
        return list(reply).subList(0, count);
    }

    private static StreamId id(@Nullable Object reply) {
        return StreamId.parse(text(reply), 0).orElseThrow(SourceConnection::strange);
    }

    private static io.dotkv.kernel.Bytes word(@Nullable Object reply) {
        return RecordCodec.stored(bytes(reply));
    }
}
