package io.dotkv.storage.collection;

import com.google.common.collect.Iterators;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.CopyContext;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.GroupIndex;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Victims;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An ordinary key as a command sees it. Its row is read on first use. Close this object before anything is staged,
 * because it may have open iterators over the staged changes.
 *
 * <p>A string can be stored in <i>pages</i>, which are pieces of a fixed size. A leaf in the row of the key, the
 * <i>header</i>, describes such a string. The pages are either inside the header, or in element rows.
 */
public final class StoredKey implements KeyState, AutoCloseable {

    private final Supplier<Row> source;
    private final Function<Kind, @Nullable LargeCollection> rows;
    private final DotSet clock;
    private final long nowMillis;
    private @Nullable Row stored;
    private @Nullable Row live;
    private @Nullable PagedString paged;
    private boolean hasHead;
    private @Nullable EnumMap<Kind, StoredCollection> collections;

    /**
     * @param rows opens the element rows of a kind that has a head; returns null if the collection has expired
     * @param clock the events whose effects the rows have
     */
    StoredKey(Supplier<Row> source, Function<Kind, @Nullable LargeCollection> rows, DotSet clock, long nowMillis) {
        this.clock = clock;
        this.source = source;
        this.rows = rows;
        this.nowMillis = nowMillis;
    }

    /** A key whose row has no head. The result may be used on any thread, but only by one thread. */
    public static StoredKey ofSmall(Row row, long nowMillis) {
        return new StoredKey(() -> row, _ -> null, row.context(), nowMillis);
    }

    DotSet clock() {
        return clock;
    }

    boolean isRead() {
        return stored != null;
    }

    /** The row, including the leaves that have expired. */
    Row row() {
        if (stored == null) {
            stored = source.get();
        }
        return stored;
    }

    List<Leaf> live() {
        if (live == null) {
            live = row().liveAt(nowMillis);
            paged = PagedString.shownIn(live.leaves());
            hasHead = LargeCollections.hasHead(live);
        }
        return live.leaves();
    }

    /** Whether the row has leaves that readers do not see, such as expired ones. */
    boolean mayHaveEnded() {
        return live().size() < row().leaves().size();
    }

    long nowMillis() {
        return nowMillis;
    }

    /** The string, if it is stored in pages. */
    @Nullable
    PagedString paged() {
        return live().isEmpty() ? null : paged;
    }

    /**
     * The pages of a string that is stored in pages.
     *
     * @throws NotServedException if pages that were written with the string have not arrived here yet, even if they
     *     come from another region
     */
    StoredPages pages() {
        PagedString string = Objects.requireNonNull(paged());
        if (string.lacksPages(live(), clock)) {
            throw new NotServedException(
                    Refusal.Reason.NOT_VOTING,
                    Refusal.Cause.MAY_LACK_ELEMENTS,
                    "the replica may lack elements of the key: pages of its string are on their way");
        }
        return new StoredPages(
                string, string.hasRows() ? collection(Kind.STRING).rows() : null);
    }

    StoredCollection collection(Kind kind) {
        if (collections == null) {
            collections = new EnumMap<>(Kind.class);
        }
        return collections.computeIfAbsent(kind, _ -> {
            List<Leaf> inline = new ArrayList<>(live().size());
            // If the header says that the pages are in element rows, those rows are read even without a head. The head
            // can expire before the header does, and the pages then stay until background work writes a new head.
            boolean isHeaded = kind == Kind.STRING && PageLeaves.needRows(live());
            for (Leaf leaf : live()) {
                isHeaded |= LargeCollections.headOf(leaf) == kind;
                if (ElementLeaves.kindOf(leaf) == kind) {
                    inline.add(leaf);
                }
            }
            return new StoredCollection(kind, row(), inline, isHeaded ? rows.apply(kind) : null);
        });
    }

    /** The kind of value that a leaf or a head belongs to; null if its collection has no elements left. */
    private @Nullable Kind shownKindOf(Leaf leaf) {
        Kind headed = LargeCollections.headOf(leaf);
        if (headed == Kind.STRING) {
            return null;
        }
        Kind kind = headed == null ? ElementLeaves.kindOf(leaf) : headed;
        boolean mayBeEmpty = headed != null || (hasHead && kind == Kind.HASH);
        return kind != null && mayBeEmpty && collection(kind).isEmpty() ? null : kind;
    }

    @Override
    public @Nullable Kind kind() {
        Leaf newest = null;
        Kind shown = null;
        for (Leaf leaf : live()) {
            Kind kind = shownKindOf(leaf);
            if (kind != null && (newest == null || Leaf.NEWEST_FIRST.compare(leaf, newest) < 0)) {
                newest = leaf;
                shown = kind;
            }
        }
        return shown;
    }

    @Override
    public boolean has(Kind kind) {
        for (Leaf leaf : live()) {
            if (shownKindOf(leaf) == kind) {
                return true;
            }
        }
        return false;
    }

    @Override
    public long expiresMillis() {
        long last = 0;
        for (Leaf leaf : live()) {
            if (shownKindOf(leaf) != null) {
                if (leaf.expiresMillis() == 0) {
                    return 0;
                }
                last = Math.max(last, leaf.expiresMillis());
            }
        }
        return last;
    }

    @Override
    public Bytes string() {
        return paged() == null ? ElementLeaves.string(live()) : stringPart(0, stringLength());
    }

    @Override
    public int stringLength() {
        PagedString string = paged();
        return string == null ? string().length() : string.length();
    }

    @Override
    public Bytes stringPart(int from, int to) {
        return paged() == null ? KeyState.super.stringPart(from, to) : pages().part(from, to);
    }

    @Override
    public boolean takesLongStrings() {
        return true;
    }

    @Override
    public long size(Kind kind) {
        return collection(kind).size();
    }

    @Override
    public @Nullable Element element(Kind kind, Bytes name) {
        return collection(kind).element(name);
    }

    @Override
    public Iterator<Element> walk(Kind kind, Range range, boolean isReverse, long skipped) {
        return elements(collection(kind).walk(range, isReverse, skipped));
    }

    @Override
    public @Nullable Bytes lastOrder(Kind kind, Range range) {
        return collection(kind).lastOrder(range);
    }

    @Override
    public long count(Kind kind, Range range) {
        return range.equals(Range.ALL) ? size(kind) : collection(kind).count(range);
    }

    @Override
    public Iterator<Element> scan(Kind kind, long fromHash) {
        return elements(collection(kind).scan(fromHash));
    }

    private static Iterator<Element> elements(Iterator<LargeCollection.Found> found) {
        return Iterators.transform(found, each -> each.element().get());
    }

    @Override
    public boolean hasAllBefore(Kind kind, Bytes name) {
        return collection(kind).hasAllBefore(name);
    }

    @Override
    public long eventsSinceGap(Kind kind, Bytes name) {
        return collection(kind).eventsSinceGap(name);
    }

    @Override
    public @Nullable GroupIndex groupIndex() {
        return collection(Kind.STREAM).groupIndex();
    }

    @Override
    public CopyContext copyContext(Kind kind) {
        return new CopyContext(
                clock,
                collection(kind).isLarge(),
                live().stream().filter(Cancels::isShare).toList());
    }

    /**
     * Bytes that differ after each change of the key, as {@code WATCH} needs them. The row of the key suffices to
     * compute them: each change writes, removes or renews a leaf of that row, because a change of an element row also
     * writes the head.
     */
    @Override
    public Bytes version() {
        return kind() == null ? Bytes.EMPTY : Victims.versionOf(live());
    }

    @Override
    public void close() {
        if (collections != null) {
            for (StoredCollection collection : collections.values()) {
                collection.close();
            }
        }
    }
}
