package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Turns the {@linkplain PagedString strings in pages} of a key into plain values, for readers that know only those.
 * Each string becomes one leaf under the dot of its newest header. Concurrent strings of different origins are
 * siblings.
 *
 * <p>One thread at a time.
 */
public final class StringAssembly {
    private final List<Leaf> leaves;
    private final List<PagedString> strings;
    private final Map<PagedString, byte[]> contents = new LinkedHashMap<>();

    /** @param leaves the live leaves in the row of a key */
    public StringAssembly(List<Leaf> leaves) {
        this.leaves = leaves;
        this.strings = PagedString.allIn(leaves);
    }

    /** The leaves of a key with plain values for its strings. They are unchanged if that takes element rows. */
    public static List<Leaf> ofInline(List<Leaf> leaves) {
        return leaves.stream().noneMatch(PageLeaves::isHeader) || PageLeaves.needRows(leaves)
                ? leaves
                : new StringAssembly(leaves).leaves();
    }

    /** The same for a row. */
    public static Row ofInline(Row row) {
        return row.leaves().stream().anyMatch(PageLeaves::isHeader)
                ? new Row(ofInline(row.leaves()), row.context())
                : row;
    }

    /** The length of all its strings. They take no memory before {@link #add} or {@link #leaves}. */
    public long sizeBytes() {
        return strings.stream().mapToLong(PagedString::length).sum();
    }

    public int longestBytes() {
        return strings.stream().mapToInt(PagedString::length).max().orElse(0);
    }

    /** Whether the pages of a string were deleted since the row of the key was read, so that they would be zeros. */
    public boolean isOutdatedBy(LiveElements live) {
        return strings.stream()
                .filter(PagedString::hasRows)
                .anyMatch(string -> live.isPastDeadline() || live.cleared().containsAll(Row.dotsOf(headersOf(string))));
    }

    /** As {@link PagedString#lacksPages}, for any of its strings. */
    public boolean lacksPages(DotSet clock) {
        return strings.stream().anyMatch(string -> string.lacksPages(leaves, clock));
    }

    /** Takes the live leaves of some whole element rows. */
    public void add(List<Leaf> ofRows) {
        strings.stream().filter(PagedString::hasRows).forEach(string -> string.fill(contentOf(string), 0, ofRows));
    }

    private byte[] contentOf(PagedString string) {
        return contents.computeIfAbsent(string, _ -> string.inlinePart(0, string.length()));
    }

    /** The leaves of the key after all rows were added, in ascending order of dot. */
    public List<Leaf> leaves() {
        PagedString winner = PagedString.shownIn(leaves);
        List<Leaf> shown = new ArrayList<>(leaves);
        // A string in pages hides the increments that were concurrent with its conversion.
        Predicate<Leaf> isPlain = PlainLeaves.among(leaves);
        shown.removeIf(leaf -> winner != null && isPlain.test(leaf) && Addition.isCounter(leaf.path()));
        for (PagedString string : strings) {
            List<Leaf> headers = headersOf(string);
            shown.removeAll(headers);
            Leaf newest = Collections.min(headers, Leaf.NEWEST_FIRST);
            // The newest sibling must be the value that commands see.
            HybridTime time = winner != null && winner.matches(string)
                    ? newest.time()
                    : string.origin().last().time();
            shown.add(new Leaf(newest.dot(), Bytes.EMPTY, time, Bytes.wrap(contentOf(string)), newest.expiresMillis()));
        }
        shown.sort(Comparator.comparing(Leaf::dot));
        return shown;
    }

    private List<Leaf> headersOf(PagedString string) {
        return leaves.stream()
                .filter(leaf -> {
                    PagedString own = PageLeaves.headerIn(leaf);
                    return own != null && own.matches(string);
                })
                .toList();
    }
}
