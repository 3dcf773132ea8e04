package io.dotkv.replication.feed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches whose filters differ only in their key or prefix, found by the keys that they match.
 *
 * <p>One thread at a time.
 */
final class WatchIndex<W> {
    static final int MOST_COVERS = 8;

    private final NavigableMap<Bytes, Set<W>> keys = new TreeMap<>();
    private final NavigableMap<Bytes, Set<W>> prefixes = new TreeMap<>();
    private int size;

    /** The same for all filters of one index. No prefix matches both reserved keys and others. */
    static FeedFilter kindOf(FeedFilter filter) {
        Bytes space = filter.prefix().startsWith(Key.RESERVED) ? Key.RESERVED : Bytes.EMPTY;
        return new FeedFilter(filter.mode(), space, false, filter.hasElements());
    }

    void add(FeedFilter filter, W watch) {
        (filter.isExact() ? keys : prefixes)
                .computeIfAbsent(filter.prefix(), _ -> new LinkedHashSet<>(2))
                .add(watch);
        size++;
    }

    void remove(FeedFilter filter, W watch) {
        (filter.isExact() ? keys : prefixes)
                .computeIfPresent(filter.prefix(), (_, same) -> same.remove(watch) && same.isEmpty() ? null : same);
        size--;
    }

    int size() {
        return size;
    }

    /** The keys and prefixes that are watched and match a key. */
    void match(Bytes key, Set<Bytes> foundKeys, Set<Bytes> foundPrefixes) {
        if (keys.containsKey(key)) {
            foundKeys.add(key);
        }
        Bytes prefix = prefixes.floorKey(key);
        while (prefix != null) {
            if (key.startsWith(prefix)) {
                foundPrefixes.add(prefix);
                prefix = prefixes.lowerKey(prefix);
            } else {
                prefix = prefixes.floorKey(common(key, prefix));
            }
        }
    }

    /** The watches of what {@link #match} has found. */
    List<W> of(Set<Bytes> foundKeys, Set<Bytes> foundPrefixes) {
        List<W> found = new ArrayList<>();
        foundKeys.forEach(key -> found.addAll(keys.getOrDefault(key, Set.of())));
        foundPrefixes.forEach(prefix -> found.addAll(prefixes.getOrDefault(prefix, Set.of())));
        return found;
    }

    /** The watches whose key or prefix begins with these bytes. */
    List<W> under(Bytes cover) {
        List<W> found = new ArrayList<>();
        both().forEach(map -> range(map, cover).values().forEach(found::addAll));
        return found;
    }

    /**
     * A few long prefixes, of which one begins each watched key and prefix. For example, {@code jobs/} and
     * {@code users/} cover watches of a thousand jobs and a thousand users. The index must not be empty.
     */
    List<Bytes> covers() {
        List<Bytes> covers = new ArrayList<>();
        Deque<Bytes> open = new ArrayDeque<>(List.of(longest(Bytes.EMPTY)));
        while (!open.isEmpty()) {
            Bytes cover = open.remove();
            List<Bytes> parts = split(cover, MOST_COVERS - covers.size() - open.size());
            open.addAll(parts);
            if (parts.isEmpty()) {
                covers.add(cover);
            }
        }
        return covers;
    }

    /** One cover for each next byte. Empty if those are too many, or if the cover itself is watched. */
    private List<Bytes> split(Bytes cover, int most) {
        List<Bytes> parts = new ArrayList<>();
        for (Bytes next = ceiling(cover); next != null && next.startsWith(cover); ) {
            if (next.equals(cover) || parts.size() == most) {
                return List.of();
            }
            Bytes part = Bytes.wrap(Arrays.copyOf(next.array(), cover.length() + 1));
            parts.add(longest(part));
            Bytes end = endOf(part);
            next = end == null ? null : ceiling(end);
        }
        return parts;
    }

    private @Nullable Bytes ceiling(Bytes from) {
        return both().map(map -> map.ceilingKey(from))
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    /** The longest prefix that covers the same watches. */
    private Bytes longest(Bytes cover) {
        return both().map(map -> range(map, cover))
                .filter(map -> !map.isEmpty())
                .map(map -> common(map.firstKey(), map.lastKey()))
                .reduce(WatchIndex::common)
                .orElseThrow();
    }

    private Stream<NavigableMap<Bytes, Set<W>>> both() {
        return Stream.of(keys, prefixes);
    }

    private SortedMap<Bytes, Set<W>> range(NavigableMap<Bytes, Set<W>> map, Bytes cover) {
        Bytes end = endOf(cover);
        return end == null ? map.tailMap(cover) : map.subMap(cover, end);
    }

    /** The first bytes after all with this prefix; null if there are none. */
    private static @Nullable Bytes endOf(Bytes prefix) {
        for (int length = prefix.length(); length > 0; length--) {
            if (prefix.array()[length - 1] != -1) {
                byte[] end = Arrays.copyOf(prefix.array(), length);
                end[length - 1]++;
                return Bytes.wrap(end);
            }
        }
        return null;
    }

    private static Bytes common(Bytes one, Bytes other) {
        int length = Arrays.mismatch(one.array(), other.array());
        return length < 0 ? one : Bytes.wrap(Arrays.copyOf(one.array(), length));
    }
}
