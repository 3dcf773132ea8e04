package io.dotkv.transfer.compare;

import static io.dotkv.transfer.redis.SourceConnection.bytes;
import static io.dotkv.transfer.redis.SourceConnection.number;
import static io.dotkv.transfer.redis.SourceConnection.text;

import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.compare.Difference.Reason;
import io.dotkv.transfer.redis.NotImported;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares batches of keys in one pair of databases. The types, expiries, sizes and short strings of a whole batch take
 * three round trips to each side. One thread at a time.
 */
final class KeyComparison implements AutoCloseable {

    private static final int SHORT_BYTES = 4 << 10;
    private static final Map<String, String> SIZE_COMMANDS =
            Map.of("hash", "HLEN", "set", "SCARD", "zset", "ZCARD", "list", "LLEN", "stream", "XLEN");

    private final Side source;
    private final Side target;
    private final long toleranceMillis;
    private final Consumer<Bytes> streamsWithGroups;

    private record Head(String type, Expiry expiry) {
        boolean isAbsent() {
            return type.equals("none") || expiry.isGone();
        }
    }

    /** @param streamsWithGroups is told each such key whose groups are found equal */
    KeyComparison(Side source, Side target, long toleranceMillis, Consumer<Bytes> streamsWithGroups) {
        this.source = source;
        this.target = target;
        this.toleranceMillis = toleranceMillis;
        this.streamsWithGroups = streamsWithGroups;
    }

    /** A key can expire or change between two reads, so only a difference that is found twice counts. */
    List<Difference> compare(List<Bytes> keys) {
        return once(once(keys).stream().map(Difference::key).toList());
    }

    /** Those of these keys that the source lacks. */
    List<Bytes> absentAtSource(List<Bytes> keys) {
        try {
            Map<Bytes, @Nullable Object> exists = source.ask(keys, key -> List.of("EXISTS", key));
            return keys.stream().filter(key -> number(exists.get(key)) == 0).toList();
        } catch (NotImported _) {
            return keys;
        }
    }

    /** Makes the target equal to the source in these keys, and returns the differences that are left. */
    List<Difference> repair(List<Difference> differences, boolean verifies) {
        List<Bytes> keys = differences.stream().map(Difference::key).toList();
        Map<Bytes, String> failures = new KeyRepair(source, target).copy(keys);
        return compare(verifies ? keys : List.copyOf(failures.keySet())).stream()
                .map(left -> failures.containsKey(left.key())
                        ? difference(
                                left.key(),
                                left.reason(),
                                left.sentence() + ". It cannot be repaired, " + failures.get(left.key()))
                        : left)
                .toList();
    }

    private List<Difference> once(List<Bytes> keys) {
        try {
            return batch(keys);
        } catch (NotImported error) {
            return keys.size() == 1
                    ? List.of(unreadable(keys.getFirst(), error))
                    : keys.stream().flatMap(key -> once(List.of(key)).stream()).toList();
        }
    }

    private List<Difference> batch(List<Bytes> keys) {
        Map<Bytes, Head> ours = heads(source, keys);
        Map<Bytes, Head> theirs = heads(target, keys);
        List<Difference> found = new ArrayList<>();
        Map<Bytes, String> types = new HashMap<>();
        ours.forEach((key, head) -> {
            Head other = Objects.requireNonNull(theirs.get(key));
            Optional<Difference> difference = inHeads(key, head, other);
            difference.ifPresent(found::add);
            if (difference.isEmpty() && !head.isAbsent() && !other.isAbsent()) {
                types.put(key, head.type);
            }
        });
        Function<Bytes, List<?>> outline = key -> {
            String ofSize = SIZE_COMMANDS.get(types.get(key));
            return ofSize == null ? List.of("GETRANGE", key, 0, SHORT_BYTES - 1) : List.of(ofSize, key);
        };
        Map<Bytes, @Nullable Object> ourOutlines = source.ask(types.keySet(), outline);
        Map<Bytes, @Nullable Object> theirOutlines = target.ask(types.keySet(), outline);
        types.forEach((key, type) -> inContent(key, type, ourOutlines.get(key), theirOutlines.get(key))
                .ifPresent(found::add));
        return found;
    }

    private static Map<Bytes, Head> heads(Side side, List<Bytes> keys) {
        Map<Bytes, @Nullable Object> types = side.ask(keys, key -> List.of("TYPE", key));
        Map<Bytes, Head> heads = new HashMap<>();
        side.ask(keys, key -> List.of("PTTL", key))
                .forEach((key, left) -> heads.put(key, new Head(text(types.get(key)), Expiry.in(number(left)))));
        return heads;
    }

    private Optional<Difference> inHeads(Bytes key, Head ours, Head theirs) {
        if (ours.isAbsent() || theirs.isAbsent()) {
            Head other = ours.isAbsent() ? theirs : ours;
            if (other.isAbsent() || other.expiry.isWithin(toleranceMillis)) {
                return Optional.empty();
            }
            return Optional.of(
                    ours.isAbsent()
                            ? difference(key, Reason.EXTRA, "only the target has it")
                            : difference(key, Reason.MISSING, "only the source has it"));
        } else if (!ours.type.equals(theirs.type)) {
            return Optional.of(difference(
                    key,
                    Reason.TYPE,
                    "it is a " + ours.type + " at the source, and a " + theirs.type + " at the target"));
        } else if (!ours.type.equals("string") && !SIZE_COMMANDS.containsKey(ours.type)) {
            return Optional.of(difference(key, Reason.UNREADABLE, "the type " + ours.type + " cannot be compared"));
        } else if (!ours.expiry.isNear(theirs.expiry, toleranceMillis)) {
            return Optional.of(difference(
                    key,
                    Reason.EXPIRY,
                    "it expires " + ours.expiry + " at the source, and " + theirs.expiry + " at the target"));
        }
        return Optional.empty();
    }

    /** An outline is the beginning of a string, or the size of a collection. */
    private Optional<Difference> inContent(Bytes key, String type, @Nullable Object ours, @Nullable Object theirs) {
        try {
            Optional<String> sentence;
            if (type.equals("string")
                    && bytes(ours).size() < SHORT_BYTES
                    && bytes(ours).equals(bytes(theirs))) {
                sentence = Optional.empty();
            } else if (!type.equals("string") && number(ours) != number(theirs)) {
                sentence = Optional.of("its size is " + ours + " at the source, and " + theirs + " at the target");
            } else if (type.equals("stream")) {
                sentence = StreamComparison.difference(
                        source.serverOf(key), target.serverOf(key), key, () -> streamsWithGroups.accept(key));
            } else {
                sentence = new ContentComparison(source.serverOf(key), target.serverOf(key), key, toleranceMillis)
                        .difference(type);
            }
            return sentence.map(text -> difference(key, Reason.CONTENT, text));
        } catch (NotImported error) {
            return Optional.of(unreadable(key, error));
        }
    }

    private Difference unreadable(Bytes key, NotImported error) {
        return difference(key, Reason.UNREADABLE, String.valueOf(error.getMessage()));
    }

    private Difference difference(Bytes key, Reason reason, String sentence) {
        return new Difference(source.database(), key, reason, sentence);
    }

    @Override
    public void close() {
        source.close();
        target.close();
    }
}
