package io.dotkv.transfer.compare;

import static io.dotkv.transfer.redis.SourceConnection.bytes;
import static io.dotkv.transfer.redis.SourceConnection.list;
import static io.dotkv.transfer.redis.SourceConnection.number;

import com.google.common.collect.Lists;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.types.HyperLogLog;
import io.dotkv.transfer.RecordCodec;
import io.dotkv.transfer.redis.PageSize;
import io.dotkv.transfer.redis.SourceConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a string, list, set, sorted set or hash, with one page in memory. Two collections must have the same size.
 * They are then equal if the target has each element of the source, in whichever order a scan finds them.
 */
record ContentComparison(SourceConnection source, SourceConnection target, Bytes key, long toleranceMillis) {

    private static final int SHOWN_BYTES = 100;

    /** A sentence on the first difference. */
    Optional<String> difference(String type) {
        return switch (type) {
            case "string" -> inString();
            case "list" -> inList();
            case "set" -> inScan("SSCAN", 1, this::inMembers);
            case "zset" -> inScan("ZSCAN", 2, this::inScores);
            case "hash" -> inScan("HSCAN", 2, this::inFields);
            default -> throw new IllegalArgumentException(type);
        };
    }

    private Optional<String> inString() {
        for (long from = 0; ; from += PageSize.BYTES) {
            Bytes ours = bytes(source.call("GETRANGE", key, from, from + PageSize.BYTES - 1));
            Bytes theirs = bytes(target.call("GETRANGE", key, from, from + PageSize.BYTES - 1));
            if (!ours.equals(theirs)) {
                return from == 0 && countTheSame(ours, theirs) ? Optional.empty() : Optional.of("its value differs");
            } else if (ours.size() < PageSize.BYTES) {
                return Optional.empty();
            }
        }
    }

    /** Equal HyperLogLogs can differ in their encoding, and in the count that a read has left in them. */
    private static boolean countTheSame(Bytes ours, Bytes theirs) {
        HyperLogLog one = HyperLogLog.decode(RecordCodec.stored(ours));
        HyperLogLog other = HyperLogLog.decode(RecordCodec.stored(theirs));
        return one != null && other != null && !one.addAll(other) && !other.addAll(one);
    }

    private Optional<String> inList() {
        int count = PageSize.FIRST_COUNT;
        for (long from = 0; ; ) {
            List<Bytes> ours = words(source.call("LRANGE", key, from, from + count - 1));
            List<Bytes> theirs = words(target.call("LRANGE", key, from, from + count - 1));
            if (!ours.equals(theirs)) {
                long same = IntStream.range(0, Math.min(ours.size(), theirs.size()))
                        .takeWhile(at -> ours.get(at).equals(theirs.get(at)))
                        .count();
                return Optional.of("its element " + (from + same) + " differs");
            } else if (ours.size() < count) {
                return Optional.empty();
            }
            from += count;
            count = PageSize.after(count, ours.size(), sizeOf(ours));
        }
    }

    /** @param width the number of words of an element */
    private Optional<String> inScan(String command, int width, Function<List<List<Bytes>>, Optional<String>> inPage) {
        String cursor = "0";
        int count = PageSize.FIRST_COUNT;
        Optional<String> found = Optional.empty();
        do {
            Map.Entry<String, List<Bytes>> page =
                    SourceConnection.page(source.call(command, key, cursor, "COUNT", count));
            List<List<Bytes>> elements = Lists.partition(page.getValue(), width);
            if (!elements.isEmpty()) {
                found = inPage.apply(elements);
                count = PageSize.after(count, elements.size(), sizeOf(page.getValue()));
            }
            cursor = page.getKey();
        } while (found.isEmpty() && !cursor.equals("0"));
        return found;
    }

    private Optional<String> inMembers(List<List<Bytes>> page) {
        List<?> has = lookUp("SMISMEMBER", page);
        return first(page, at -> number(has.get(at)) == 0).map(member -> "the target lacks its member " + member);
    }

    private Optional<String> inScores(List<List<Bytes>> page) {
        List<?> scores = lookUp("ZMSCORE", page);
        return first(
                        page,
                        at -> scores.get(at) == null
                                || score(bytes(scores.get(at)))
                                        != score(page.get(at).getLast()))
                .map(member -> "its member " + member + " differs");
    }

    /** Servers write the same number with different digits. */
    private static double score(Bytes text) {
        try {
            return Double.parseDouble(text.text().orElse("").replace("inf", "Infinity"));
        } catch (NumberFormatException _) {
            throw SourceConnection.strange();
        }
    }

    private Optional<String> inFields(List<List<Bytes>> page) {
        List<?> values = lookUp("HMGET", page);
        return first(
                        page,
                        at -> values.get(at) == null
                                || !bytes(values.get(at)).equals(page.get(at).getLast()))
                .map(field -> "its field " + field + " differs")
                .or(() -> inExpiries(page));
    }

    private Optional<String> inExpiries(List<List<Bytes>> page) {
        List<Bytes> fields = Lists.transform(page, List::getFirst);
        List<Expiry> ours =
                source.millisLeft(key, fields).stream().map(Expiry::in).toList();
        List<Expiry> theirs =
                target.millisLeft(key, fields).stream().map(Expiry::in).toList();
        return first(page, at -> !ours.get(at).isNear(theirs.get(at), toleranceMillis))
                .map(field -> "the expiry of its field " + field + " differs");
    }

    private List<?> lookUp(String command, List<List<Bytes>> page) {
        List<?> replies = list(
                target.call(Stream.concat(Stream.of(command, key), page.stream().map(List::getFirst))
                        .toArray()));
        if (replies.size() != page.size()) {
            throw SourceConnection.strange();
        }
        return replies;
    }

    /** The name of the first element that differs. */
    private static Optional<String> first(List<List<Bytes>> page, IntPredicate differs) {
        return IntStream.range(0, page.size())
                .filter(differs)
                .mapToObj(at -> shown(page.get(at).getFirst()))
                .findFirst();
    }

    static String shown(Bytes name) {
        return name.size() <= SHOWN_BYTES ? DisplayText.line(name) : DisplayText.line(name.slice(0, SHOWN_BYTES)) + "…";
    }

    private static List<Bytes> words(@Nullable Object reply) {
        return list(reply).stream().map(SourceConnection::bytes).toList();
    }

    private static long sizeOf(List<Bytes> words) {
        return words.stream().mapToLong(Bytes::size).sum();
    }
}
