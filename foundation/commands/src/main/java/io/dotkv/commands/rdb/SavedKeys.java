package io.dotkv.commands.rdb;

import io.dotkv.commands.Argument;
import io.dotkv.commands.verbs.StringPart;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.kernel.types.PagedString;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the rows of a backup into its ordinary keys, as Redis clients see them. In a backup, the element rows of a key
 * follow the row of that key, but in the order of their digests. One thread.
 */
public final class SavedKeys implements AutoCloseable {
    private final long wallMillis;
    private final Supplier<ScratchFile> files;
    private final Predicate<Key> isWanted;
    private final Consumer<Shown> taker;
    private @Nullable OpenKey open;

    /**
     * A key with live leaves.
     *
     * @param stored with the prefix of its database
     * @param kind null if Redis clients see nothing of it
     * @param elements as {@link RdbFileWriter#key} takes them. They can be walked until the taker returns
     */
    public record Shown(Key stored, Row live, @Nullable Kind kind, long expiresMillis, Iterable<Element> elements) {}

    /** @param wallMillis what has expired by then is left out */
    public SavedKeys(long wallMillis, Supplier<ScratchFile> files, Predicate<Key> isWanted, Consumer<Shown> taker) {
        this.wallMillis = wallMillis;
        this.files = files;
        this.isWanted = isWanted;
        this.taker = taker;
    }

    /** Takes the next row of a partition. It skips the rows of strict keys, and other internal ones. */
    public void add(Key key, Row row) {
        ElementRows rows = ElementRows.of(key);
        if (rows != null) {
            if (open != null && open.stored.equals(rows.owner())) {
                open.add(
                        rows.kind(),
                        new LiveElements(DotSet.EMPTY, 0, wallMillis).in(row).leaves());
            }
            return;
        }
        finish();
        Key stored = Objects.requireNonNullElse(ElementRows.ownerOf(key), key);
        Row live = stored.isInternal() ? Row.EMPTY : row.liveAt(wallMillis);
        if (!live.leaves().isEmpty() && isWanted.test(stored)) {
            open = new OpenKey(stored, live);
        }
    }

    /** Passes on the last key. */
    public void finish() {
        if (open != null) {
            taker.accept(open.shown());
            close();
        }
    }

    @Override
    public void close() {
        if (open != null) {
            open.elements.values().forEach(SpooledElements::close);
            open = null;
        }
    }

    /** A key whose element rows may yet come. An element can have leaves both there and in the row of the key. */
    private final class OpenKey {
        final Key stored;
        final Row live;
        final EnumMap<Kind, SpooledElements> elements = new EnumMap<>(Kind.class);
        final EnumMap<Kind, SequencedMap<Bytes, List<Leaf>>> inline = new EnumMap<>(Kind.class);
        final @Nullable PagedString string;
        final SortedMap<Integer, Bytes> inlinePages;

        OpenKey(Key stored, Row live) {
            this.stored = stored;
            this.live = live;
            this.string = PagedString.shownIn(live.leaves());
            this.inlinePages = string == null ? new TreeMap<>() : string.inlinePages();
        }

        void add(Kind kind, List<Leaf> ofRow) {
            if (kind == Kind.STRING && string != null) {
                string.pagesIn(ofRow).forEach((offset, page) -> {
                    inlinePages.remove(offset);
                    addPart(offset, page);
                });
            } else if (kind != Kind.STRING && !ofRow.isEmpty()) {
                List<Leaf> beside = inlineOf(kind).remove(ElementLeaves.nameOf(ofRow.getFirst()));
                elementsOf(kind)
                        .add(
                                beside == null
                                        ? ElementLeaves.elementOfRow(kind, ofRow)
                                        : ElementLeaves.element(
                                                kind,
                                                Stream.concat(ofRow.stream(), beside.stream())
                                                        .toList()));
            }
        }

        /** Adds a {@link StringPart}, with a rank that sorts it. */
        private void addPart(int offset, Bytes part) {
            Bytes rank =
                    Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(offset).array());
            elementsOf(Kind.STRING).add(new Element(Argument.of(offset), rank, part));
        }

        private SequencedMap<Bytes, List<Leaf>> inlineOf(Kind kind) {
            return inline.computeIfAbsent(kind, _ -> ElementLeaves.byName(kind, live.leaves()));
        }

        private SpooledElements elementsOf(Kind kind) {
            return elements.computeIfAbsent(
                    kind, _ -> new SpooledElements(files, !kind.hasNames() || kind == Kind.STRING));
        }

        /** The newest leaf decides the kind, and the last one the expiry. */
        Shown shown() {
            Kind shown = null;
            long expiresMillis = 0;
            for (Leaf leaf : live.newestFirst()) {
                Kind kind = kindOf(leaf);
                if (kind != null) {
                    boolean isForEver = leaf.expiresMillis() == 0 || (shown != null && expiresMillis == 0);
                    expiresMillis = isForEver ? 0 : Math.max(expiresMillis, leaf.expiresMillis());
                    shown = shown == null ? kind : shown;
                }
            }
            return new Shown(stored, live, shown, expiresMillis, shown == null ? List.of() : complete(shown));
        }

        private @Nullable Kind kindOf(Leaf leaf) {
            Kind headed = LargeCollections.headOf(leaf);
            if (headed == null) {
                return ElementLeaves.kindOf(leaf);
            }
            boolean hasElements = headed != Kind.STRING
                    && (elements.containsKey(headed) || !inlineOf(headed).isEmpty());
            return hasElements ? headed : null;
        }

        private Iterable<Element> complete(Kind kind) {
            if (kind != Kind.STRING) {
                inlineOf(kind).values().forEach(leaves -> elementsOf(kind).add(ElementLeaves.element(kind, leaves)));
            } else if (string == null) {
                return List.of(Element.field(Bytes.EMPTY, ElementLeaves.string(live.leaves())));
            } else {
                inlinePages.forEach(this::addPart);
                addPart(string.length(), Bytes.EMPTY);
            }
            return elementsOf(kind);
        }
    }
}
