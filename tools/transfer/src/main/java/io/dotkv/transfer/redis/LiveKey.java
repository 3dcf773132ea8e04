package io.dotkv.transfer.redis;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.commands.verbs.StringParts;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.transfer.RecordCodec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * One key of a running server, which is read page by page. The pages
 * form no snapshot. Keys with larger values take turns, so that the memory of the command suffices. One thread.
 */
final class LiveKey implements SourceKey {

    private static final int PAGE_BYTES = PageSize.BYTES;

    private final SourceConnection source;
    private final Semaphore turn;
    private final Bytes name;
    private final StoredKind kind;
    private final Optional<Instant> expiresAt;
    private @Nullable SourceStream stream;
    private String cursor = "0";
    private int count = PageSize.FIRST_COUNT;
    private boolean isAtEnd;
    private boolean hasTurn;

    /** The length of a string that is read in parts; else 0. */
    private long stringBytes;

    private LiveKey(SourceConnection source, Semaphore turn, Bytes name, StoredKind kind, Optional<Instant> expiresAt) {
        this.source = source;
        this.turn = turn;
        this.name = name;
        this.kind = kind;
        this.expiresAt = expiresAt;
    }

    /** Empty if the key is gone. Its expiry counts from now, so that the clocks of both sides may differ. */
    static Optional<SourceKey> open(SourceConnection source, Semaphore turn, Bytes name) {
        source.beginAnew();
        List<@Nullable Object> replies = source.calls(List.of(List.of("TYPE", name), List.of("PTTL", name)));
        String type = SourceConnection.text(replies.getFirst());
        long leftMillis = SourceConnection.number(replies.getLast());
        if (type.equals("none") || leftMillis < -1) {
            return Optional.empty();
        }
        StoredKind kind = switch (type) {
            case "string" -> StoredKind.STRING;
            case "set" -> StoredKind.SET;
            case "hash" -> StoredKind.HASH;
            case "zset" -> StoredKind.SORTED_SET;
            case "list" -> StoredKind.LIST;
            case "stream" -> StoredKind.STREAM;
            default -> throw new NotImported(NotImported.Why.TYPE, "DotKV has no type " + type);
        };
        return Optional.of(new LiveKey(
                source,
                turn,
                name,
                kind,
                leftMillis < 0 ? Optional.empty() : Optional.of(Instant.now().plusMillis(leftMillis))));
    }

    @Override
    public Bytes name() {
        return name;
    }

    @Override
    public StoredKind kind() {
        return kind;
    }

    @Override
    public Optional<Instant> expiresAt() {
        return expiresAt;
    }

    @Override
    public List<SourceItem> next() {
        List<SourceItem> items = List.of();
        while (items.isEmpty() && !isAtEnd) {
            items = switch (kind) {
                case STRING -> stringBytes == 0 ? string() : stringPart();
                case LIST -> range();
                case SET -> singles(scan("SSCAN"));
                case SORTED_SET -> pairs(scan("ZSCAN"));
                case HASH -> withExpiries(pairs(scan("HSCAN")));
                case STREAM -> records();
            };
        }
        long bytes = items.stream().mapToLong(SourceItem::sizeBytes).sum();
        count = PageSize.after(count, items.size(), bytes);
        items.forEach(item -> SourceKey.requireSmall(
                Math.max(item.first().size(), item.second().size())));
        if (bytes > 2 * PAGE_BYTES) {
            takeTurn();
        }
        return items;
    }

    private void takeTurn() {
        if (!hasTurn) {
            turn.acquireUninterruptibly();
            hasTurn = true;
        }
    }

    @Override
    public void close() {
        turn.release(hasTurn ? 1 : 0);
        hasTurn = false;
    }

    /** A short one takes one round trip. */
    private List<SourceItem> string() {
        isAtEnd = true;
        List<@Nullable Object> replies = source.calls(List.of(
                List.of("STRLEN", name), List.of("GETRANGE", name, 0, PAGE_BYTES - 1), List.of("EXISTS", name)));
        long length = SourceConnection.number(replies.getFirst());
        if (StringParts.areNeededFor(length) && length <= PagedString.MAX_BYTES) {
            takeTurn();
            stringBytes = length;
            return stringPart();
        }
        SourceKey.requireSmall(length);
        if (SourceConnection.number(replies.getLast()) == 0) {
            return List.of();
        }
        Bytes start = SourceConnection.bytes(replies.get(1));
        if (start.size() < PAGE_BYTES) {
            return singles(List.of(start));
        }
        takeTurn();
        Object whole = source.call("GET", name);
        return whole == null ? List.of() : singles(List.of(SourceConnection.bytes(whole)));
    }

    private List<SourceItem> stringPart() {
        long from = Long.parseLong(cursor);
        long to = Math.min(stringBytes, from + StringParts.BYTES);
        Bytes part = source.range(name, from, to);
        cursor = Long.toString(to);
        isAtEnd = to == stringBytes;
        return StringParts.of(from, RecordCodec.stored(part), stringBytes) == null
                ? List.of()
                : List.of(new SourceItem(part, from == 0 ? Bytes.EMPTY : Bytes.of(Long.toString(from))));
    }

    private List<SourceItem> range() {
        long from = Long.parseLong(cursor);
        List<?> values = SourceConnection.list(source.call("LRANGE", name, from, from + count - 1));
        cursor = Long.toString(from + values.size());
        isAtEnd = values.size() < count;
        return singles(values.stream().map(SourceConnection::bytes).toList());
    }

    private List<Bytes> scan(String command) {
        Map.Entry<String, List<Bytes>> page = SourceConnection.page(source.call(command, name, cursor, "COUNT", count));
        cursor = page.getKey();
        isAtEnd = cursor.equals("0");
        return page.getValue();
    }

    private static List<SourceItem> singles(List<Bytes> words) {
        return words.stream().map(word -> new SourceItem(word, Bytes.EMPTY)).toList();
    }

    private static List<SourceItem> pairs(List<Bytes> words) {
        return Lists.partition(words, 2).stream()
                .map(pair -> new SourceItem(pair.getFirst(), pair.getLast()))
                .toList();
    }

    private List<SourceItem> records() {
        stream = stream == null ? new SourceStream(source, name) : stream;
        List<SourceItem> items = stream.next(count).stream()
                .map(RecordCodec::encode)
                .map(SourceItem::of)
                .toList();
        isAtEnd = stream.isAtEnd();
        return items;
    }

    /** Leaves out a field that has expired since it was read: it would stay for ever. */
    private List<SourceItem> withExpiries(List<SourceItem> fields) {
        List<Long> left = source.millisLeft(name, Lists.transform(fields, SourceItem::first));
        List<SourceItem> live = new ArrayList<>();
        Streams.forEachPair(fields.stream(), left.stream(), (field, millis) -> {
            if (millis >= -1) {
                live.add(
                        millis == -1
                                ? field
                                : SourceItem.of(StoredRecord.field(
                                        field.first(),
                                        field.second(),
                                        Instant.now().plusMillis(millis))));
            }
        });
        return live;
    }
}
