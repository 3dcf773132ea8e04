package io.dotkv.commands;

import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The items of a long reply, in about the memory that they take on the wire. Items are appended, and best read in
 * order. Pages of small items are kept encoded, because their objects would take several times their bytes.
 *
 * <p>One thread at a time.
 */
public final class PackedItems extends AbstractList<Reply> {
    private static final int PAGE_ITEMS = 256;
    private static final int MAX_PACKED_BYTES = 256 << 10;

    private final List<ItemPage> pages = new ArrayList<>();
    private List<Reply> last = new ArrayList<>();
    private long lastBytes;
    private long pageBytes;
    private List<Reply> read = List.of();
    private int readPage = -1;

    private interface ItemPage {
        List<Reply> items();
    }

    @Override
    public boolean add(Reply item) {
        last.add(item);
        lastBytes += Reply.weightBytes(item);
        if (last.size() == PAGE_ITEMS) {
            addPage(last);
            last = new ArrayList<>();
            lastBytes = 0;
        }
        return true;
    }

    private void addPage(List<Reply> items) {
        if (lastBytes > MAX_PACKED_BYTES) {
            pages.add(() -> items);
            pageBytes += lastBytes;
            return;
        }
        ByteWriter writer = new ByteWriter((int) lastBytes);
        ReplyFormat.write(writer, Reply.array(items));
        byte[] packed = writer.toByteArray();
        pages.add(() -> unpack(packed));
        // On the wire an item has about five bytes more, and the reply has to fit in that form too.
        pageBytes += packed.length + 5L * PAGE_ITEMS;
    }

    private static List<Reply> unpack(byte[] packed) {
        try {
            return ((Reply.Items) ReplyFormat.read(new ByteReader(packed))).items();
        } catch (MalformedException e) {
            throw new IllegalStateException("a page was written by this class", e);
        }
    }

    @Override
    public Reply get(int index) {
        int page = Objects.checkIndex(index, size()) / PAGE_ITEMS;
        if (page == pages.size()) {
            return last.get(index % PAGE_ITEMS);
        } else if (page != readPage) {
            read = pages.get(page).items();
            readPage = page;
        }
        return read.get(index % PAGE_ITEMS);
    }

    @Override
    public void clear() {
        pages.clear();
        last = new ArrayList<>();
        lastBytes = 0;
        pageBytes = 0;
        read = List.of();
        readPage = -1;
    }

    @Override
    public int size() {
        return pages.size() * PAGE_ITEMS + last.size();
    }

    public long sizeBytes() {
        return pageBytes + lastBytes;
    }
}
