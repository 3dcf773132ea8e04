package io.dotkv.transfer;

import com.google.common.collect.Lists;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.input.TextInput;
import io.dotkv.client.admin.storage.StoredRow;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import io.dotkv.commands.verbs.StringPart;
import io.dotkv.commands.verbs.StringParts;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.kernel.types.StringAssembly;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the large collections in the storage of one node, which has their elements in the order of digests. */
record LocalElements(LocalScan scan) implements LargeKeys {

    private static final int PAGE_ROWS = 1_000;
    private static final long LINE_BYTES = 1 << 20;

    /** So much of a list, stream or string is sorted in one pass over its rows. */
    private static final long PASS_BYTES = 32 << 20;

    private static final long ELEMENT_BYTES = 200;

    private static final List<Kind> LIST_FIRST = ElementRows.kinds().reversed().stream()
            .filter(kind -> kind != Kind.STRING)
            .sorted(Comparator.comparing(kind -> kind != Kind.LIST))
            .toList();

    /** Takes the leaves of some elements. */
    private interface Leaves {
        void take(List<Leaf> leaves) throws IOException;
    }

    @Override
    public Content<Bytes> read(Bytes key, Parts parts) throws IOException {
        long wallMillis = System.currentTimeMillis();
        Key name = keyOf(key);
        Row owner = wholeRow(name, wallMillis);
        for (Kind kind : LIST_FIRST) {
            if (!LargeCollections.heads(owner, kind).isEmpty()) {
                ElementRows rows = new ElementRows(name, kind);
                LiveElements live = LiveElements.of(row(rows.control()), wallMillis);

                if (kind == Kind.LIST || kind == Kind.STREAM) {
                    inOrder(rows, owner, live, parts);
                } else {
                    each(
                            rows,
                            owner,
                            live,
                            leaves -> parts.take(scan.content(key, live.withOwnExpiries(leaves)), deadline(live)));
                }
            }
        }
        return Contents.withoutLarge(scan.entry(key, owner).content());
    }

    @Override
    public DumpEntry withString(DumpEntry entry) {
        return entry.hasLargeString()
                ? scan.entry(entry.key(), wholeRow(keyOf(entry.key()), System.currentTimeMillis()))
                : entry;
    }

    @Override
    public void readString(Bytes key, Consumer<DumpEntry> parts) {
        long wallMillis = System.currentTimeMillis();
        Row owner = row(keyOf(key)).liveAt(wallMillis);
        PagedString string = PagedString.shownIn(owner.leaves());
        Leaf newest = owner.newestFirst().stream()
                .filter(leaf -> string == null ? leaf.path().isEmpty() : PageLeaves.isHeader(leaf))
                .findFirst()
                .orElse(null);
        if (newest == null) {
            return;
        }
        Consumer<StringPart> taker = part -> parts.accept(DumpEntry.stringPart(key, part, newest.expiresMillis()));
        if (string == null) {
            taker.accept(new StringPart(0, newest.payload()));
            return;
        }
        for (long from = 0; from < string.length(); from += PASS_BYTES) {
            int start = (int) from;
            byte[] bytes = string.inlinePart(start, (int) Math.min(string.length(), from + PASS_BYTES));
            eachPage(keyOf(key), owner, wallMillis, leaves -> string.fill(bytes, start, leaves));
            for (int at = 0; at < bytes.length; at += StringParts.BYTES) {
                byte[] part = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + StringParts.BYTES));
                Optional.ofNullable(StringParts.of(from + at, io.dotkv.kernel.Bytes.wrap(part), string.length()))
                        .map(StringPart::of)
                        .ifPresent(taker);
            }
        }
    }

    private static Key keyOf(Bytes key) {
        return new Key(io.dotkv.kernel.Bytes.wrap(key.toByteArray()));
    }

    /** The live row of a key, with plain values for its strings in pages, unless one of them needs parts. */
    private Row wholeRow(Key key, long wallMillis) {
        Row owner = row(key).liveAt(wallMillis);
        StringAssembly strings = new StringAssembly(owner.leaves());
        if (!PageLeaves.needRows(owner.leaves()) || StringParts.areNeededFor(strings.longestBytes())) {
            return owner;
        }
        eachPage(key, owner, wallMillis, strings::add);
        return new Row(strings.leaves(), owner.context());
    }

    private void eachPage(Key key, Row owner, long wallMillis, Consumer<List<Leaf>> taker) {
        Key control = new ElementRows(key, Kind.STRING).control();
        LiveElements live = LiveElements.of(row(control), wallMillis);
        scan.rows(LocalScan.bytes(control.bytes()), PAGE_ROWS)
                .forEachRemaining(page -> page.forEach(
                        stored -> taker.accept(live.in(LocalScan.row(stored)).leaves())));
        if (new StringAssembly(owner.leaves()).isOutdatedBy(LiveElements.of(row(control), wallMillis))) {
            throw new NotAppliedException(
                    "The key " + TextInput.lenient(LocalScan.bytes(key.bytes()))
                            + " was replaced while its pages were read. Dump again.",
                    ErrorCode.UNAVAILABLE,
                    "OVERLOADED",
                    scan.node());
        }
    }

    private static Optional<Instant> deadline(LiveElements live) {
        return Optional.of(live.deadlineMillis()).filter(millis -> millis != 0).map(Instant::ofEpochMilli);
    }

    private Row row(Key key) {
        Bytes wanted = LocalScan.bytes(key.bytes());
        return scan.rows(wanted, 1).next().stream()
                .filter(first -> first.key().equals(wanted))
                .map(LocalScan::row)
                .findFirst()
                .orElse(Row.EMPTY);
    }

    /** An element can have leaves both in its row and in that of the key. They are passed together. */
    private void each(ElementRows rows, Row owner, LiveElements live, Leaves taker) throws IOException {
        var inline = ElementLeaves.byName(rows.kind(), owner.leaves());
        Bytes control = LocalScan.bytes(rows.control().bytes());
        for (PageCursor<StoredRow> pages = scan.rows(control, PAGE_ROWS); pages.hasNext(); ) {
            List<Leaf> leaves = new ArrayList<>();
            for (StoredRow stored : pages.next()) {
                List<Leaf> element = stored.key().equals(control)
                        ? List.of()
                        : live.in(LocalScan.row(stored)).leaves();
                if (!element.isEmpty()) {
                    leaves.addAll(element);
                    leaves.addAll(Objects.requireNonNullElse(
                            inline.remove(ElementLeaves.nameOf(element.getFirst())), List.of()));
                }
            }
            taker.take(leaves);
        }
        taker.take(inline.values().stream().flatMap(List::stream).toList());
    }

    /** Each pass selects the first elements behind those of the pass before. */
    private void inOrder(ElementRows rows, Row owner, LiveElements live, Parts parts) throws IOException {
        Selection first = new Selection(rows.kind(), io.dotkv.kernel.Bytes.EMPTY);
        while (true) {
            each(rows, owner, live, first::add);
            List<Element> line = new ArrayList<>();
            long bytes = 0;
            for (Element element : first.elements.values()) {
                line.add(element);
                bytes += element.value().length();
                if (line.size() == PAGE_ROWS || bytes >= LINE_BYTES) {
                    pass(rows.kind(), line, live, parts);
                    line = new ArrayList<>();
                    bytes = 0;
                }
            }
            pass(rows.kind(), line, live, parts);
            if (first.end == null) {
                return;
            }
            first = new Selection(rows.kind(), first.end);
        }
    }

    private static void pass(Kind kind, List<Element> line, LiveElements live, Parts parts) throws IOException {
        List<StoredRecord> records = line.stream().map(RecordCodec::of).toList();
        if (kind == Kind.STREAM) {
            parts.take(Contents.STREAM, records, deadline(live));
        } else {
            parts.take(Contents.ofList(Lists.transform(records, StoredRecord::value)), deadline(live));
        }
    }

    /** The first elements from a position on that fit into a pass. */
    private static final class Selection {
        private final Kind kind;

        private final io.dotkv.kernel.Bytes start;
        private final TreeMap<io.dotkv.kernel.Bytes, Element> elements = new TreeMap<>();
        private long bytes;

        /** The first position that did not fit. */
        private io.dotkv.kernel.@Nullable Bytes end;

        Selection(Kind kind, io.dotkv.kernel.Bytes start) {
            this.kind = kind;
            this.start = start;
        }

        void add(List<Leaf> leaves) {
            for (List<Leaf> some : ElementLeaves.byName(kind, leaves).values()) {
                Element element = ElementLeaves.element(kind, some);
                if (new Range(start, end).contains(element.order())) {
                    elements.put(element.order(), element);
                    bytes += ELEMENT_BYTES + element.sizeBytes();
                }
                while (bytes > PASS_BYTES && elements.size() > 1) {
                    Element last = elements.pollLastEntry().getValue();
                    bytes -= ELEMENT_BYTES + last.sizeBytes();
                    end = last.order();
                }
            }
        }
    }
}
