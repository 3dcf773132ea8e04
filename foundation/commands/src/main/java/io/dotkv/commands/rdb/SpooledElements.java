package io.dotkv.commands.rdb;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The elements of one key, which can be walked several times after the last one was added. Those of a large key are in
 * a file, and are sorted by an external merge sort. Large values stand apart from its runs, so that a merge needs
 * little memory for each run. One thread.
 */
public final class SpooledElements implements Iterable<Element>, AutoCloseable {
    private static final long MEMORY_BYTES = 4 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 128;
    private static final int INLINE_BYTES = 512;
    private static final int BLOCK_BYTES = 2 << 10;
    private static final long INLINE = -1;
    private static final Comparator<Entry> ORDER = Comparator.comparing(entry -> entry.element.order());

    private final Supplier<ScratchFile> files;
    private final boolean sorts;
    private final List<Entry> newest = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private long newestBytes;
    private @Nullable ScratchFile file;

    /** @param element without its value, unless the offset of that is {@link #INLINE} */
    private record Entry(Element element, long valueOffset, int valueBytes) {
        static final int HEAD_BYTES = Long.BYTES + 4 * Integer.BYTES;
    }

    /** Blocks of entries. Each block begins with its length. */
    private record Run(long start, long end) {}

    /** @param sorts whether the elements are walked in their {@linkplain Element#order order}, or as they were added */
    public SpooledElements(Supplier<ScratchFile> files, boolean sorts) {
        this.files = files;
        this.sorts = sorts;
    }

    public void add(Element element) {
        int valueBytes = element.value().length();
        Entry entry = valueBytes > INLINE_BYTES && (file != null || newestBytes + valueBytes > MEMORY_BYTES)
                ? new Entry(
                        new Element(element.name(), element.rank(), Bytes.EMPTY),
                        file().append(element.value().array()),
                        valueBytes)
                : new Entry(element, INLINE, 0);
        newest.add(entry);
        newestBytes += entry.element.sizeBytes() + ENTRY_OVERHEAD_BYTES;
        if (newestBytes > MEMORY_BYTES) {
            writeRun();
        }
    }

    private ScratchFile file() {
        if (file == null) {
            file = files.get();
        }
        return file;
    }

    private void writeRun() {
        sort();
        long start = Long.MAX_VALUE;
        long end = 0;
        for (int from = 0; from < newest.size(); ) {
            int to = from;
            int bytes = 0;
            while (to < newest.size() && bytes < BLOCK_BYTES) {
                bytes += Entry.HEAD_BYTES + (int) newest.get(to++).element.sizeBytes();
            }
            ByteBuffer block = ByteBuffer.allocate(Integer.BYTES + bytes).putInt(bytes);
            newest.subList(from, to).forEach(entry -> encode(entry, block));
            long offset = file().append(block.array());
            start = Math.min(start, offset);
            end = offset + block.capacity();
            from = to;
        }
        runs.add(new Run(start, end));
        newest.clear();
        newestBytes = 0;
    }

    private void sort() {
        if (sorts) {
            newest.sort(ORDER);
        }
    }

    private static void encode(Entry entry, ByteBuffer block) {
        block.putLong(entry.valueOffset).putInt(entry.valueBytes);
        for (Bytes part : List.of(entry.element.name(), entry.element.rank(), entry.element.value())) {
            block.putInt(part.length()).put(part.array());
        }
    }

    private static Entry decode(ByteBuffer block) {
        long valueOffset = block.getLong();
        int valueBytes = block.getInt();
        return new Entry(new Element(part(block), part(block), part(block)), valueOffset, valueBytes);
    }

    private static Bytes part(ByteBuffer block) {
        byte[] part = new byte[block.getInt()];
        block.get(part);
        return Bytes.wrap(part);
    }

    public boolean isEmpty() {
        return newest.isEmpty() && runs.isEmpty();
    }

    @Override
    public Iterator<Element> iterator() {
        sort();
        return new Merge(Stream.concat(runs.stream().map(this::read), Stream.of(newest.iterator()))
                .iterator());
    }

    /** Takes the least entry of the open runs. Unless it sorts, only one run is open at a time. */
    private final class Merge implements Iterator<Element> {
        private final Iterator<Iterator<Entry>> unopened;
        private final PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::entry, ORDER));

        private record Head(Entry entry, Iterator<Entry> rest) {}

        Merge(Iterator<Iterator<Entry>> unopened) {
            this.unopened = unopened;
        }

        @Override
        public boolean hasNext() {
            while ((sorts || heads.isEmpty()) && unopened.hasNext()) {
                advance(unopened.next());
            }
            return !heads.isEmpty();
        }

        private void advance(Iterator<Entry> run) {
            if (run.hasNext()) {
                heads.add(new Head(run.next(), run));
            }
        }

        @Override
        public Element next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Head least = heads.remove();
            advance(least.rest);
            return withValue(least.entry);
        }
    }

    private Element withValue(Entry entry) {
        return entry.valueOffset == INLINE
                ? entry.element
                : new Element(
                        entry.element.name(),
                        entry.element.rank(),
                        Bytes.wrap(file().read(entry.valueOffset, entry.valueBytes)));
    }

    private Iterator<Entry> read(Run run) {
        return new Iterator<>() {
            private ByteBuffer block = ByteBuffer.allocate(0);
            private long next = run.start;

            @Override
            public boolean hasNext() {
                return block.hasRemaining() || next < run.end;
            }

            @Override
            public Entry next() {
                if (!block.hasRemaining()) {
                    int bytes =
                            ByteBuffer.wrap(file().read(next, Integer.BYTES)).getInt();
                    block = ByteBuffer.wrap(file().read(next + Integer.BYTES, bytes));
                    next += Integer.BYTES + bytes;
                }
                return decode(block);
            }
        };
    }

    @Override
    public void close() {
        if (file != null) {
            file.close();
        }
    }
}
