package io.dotkv.engine.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Keys with their values, off the heap. A record does not change while it can be read.
 *
 * <pre>
 * record  length of the key + 1 (varint), length of the value (varint), key, [link to the first chunk], inline bytes
 * chunk   link to the next chunk, id of the key, bytes of the value
 * </pre>
 *
 * A value of up to 2 KiB is inline. A larger one fills a list of chunks, and its last bytes are inline. So no value
 * needs more contiguous memory than a slot.
 */
final class Records {
    /** So that a record fits into a page. */
    static final int MAX_KEY_BYTES = 60 << 10;

    private static final int CHUNK_HEADER = Long.BYTES + Integer.BYTES;
    private static final int CHUNK_DATA = Slabs.BLOCK_BYTES - CHUNK_HEADER;
    private static final ValueLayout.OfLong WORD = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final Pages pages;
    private final Slabs slabs;

    Records(Pages pages, Slabs slabs) {
        this.pages = pages;
        this.slabs = slabs;
    }

    /** Eight bytes of an array, little-endian. */
    static long word(byte[] bytes, int offset) {
        return (long) WORDS.get(bytes, offset);
    }

    /** Writes a record and returns its address. */
    long add(int id, byte[] key, byte[] value) {
        int chunks = chunksOf(value.length);
        int inline = value.length - chunks * CHUNK_DATA;
        int header = varintBytes(key.length + 1) + varintBytes(value.length);
        long record = slabs.allocateRecord(header + key.length + (chunks > 0 ? Long.BYTES : 0) + inline);
        MemorySegment page = pages.at(record);
        int at = putVarint(page, putVarint(page, Pages.offset(record), key.length + 1), value.length);
        MemorySegment.copy(key, 0, page, JAVA_BYTE, at, key.length);
        at += key.length;
        if (chunks > 0) {
            putLink(page, at, addChunks(id, value, chunks));
            at += Long.BYTES;
        }
        MemorySegment.copy(value, value.length - inline, page, JAVA_BYTE, at, inline);
        return record;
    }

    private long addChunks(int id, byte[] value, int count) {
        long next = Pages.NONE;
        for (int index = count - 1; index >= 0; index--) {
            long chunk = slabs.allocateChunk();
            MemorySegment page = pages.at(chunk);
            long at = Pages.offset(chunk);
            putLink(page, at, next);
            page.set(JAVA_INT_UNALIGNED, at + Long.BYTES, id);
            MemorySegment.copy(value, index * CHUNK_DATA, page, JAVA_BYTE, at + CHUNK_HEADER, CHUNK_DATA);
            next = chunk;
        }
        return next;
    }

    void free(long record) {
        for (long chunk = firstChunk(record); chunk != Pages.NONE; ) {
            long next = linkAt(chunk);
            slabs.free(chunk);
            chunk = next;
        }
        slabs.free(record);
    }

    boolean hasKey(long record, byte[] key) {
        MemorySegment page = pages.at(record);
        long at = Pages.offset(record);
        if (varint(page, at) != key.length + 1) {
            return false;
        }
        at += varintBytes(key.length + 1);
        at += varintBytes(varint(page, at));
        int index = 0;
        while (index + Long.BYTES <= key.length && page.get(WORD, at + index) == word(key, index)) {
            index += Long.BYTES;
        }
        while (index < key.length && page.get(JAVA_BYTE, at + index) == key[index]) {
            index++;
        }
        return index == key.length;
    }

    byte[] key(long record) {
        Header header = header(record);
        byte[] key = new byte[header.keyBytes];
        MemorySegment.copy(
                pages.at(record), JAVA_BYTE, Pages.offset(record) + (long) header.bytes(), key, 0, key.length);
        return key;
    }

    byte[] value(long record) {
        Header header = header(record);
        byte[] value = new byte[header.valueBytes];
        long at = Pages.offset(record) + (long) header.bytes() + header.keyBytes;
        int done = 0;
        if (chunksOf(value.length) > 0) {
            for (long chunk = firstChunk(record); chunk != Pages.NONE; chunk = linkAt(chunk)) {
                long data = Pages.offset(chunk) + (long) CHUNK_HEADER;
                MemorySegment.copy(pages.at(chunk), JAVA_BYTE, data, value, done, CHUNK_DATA);
                done += CHUNK_DATA;
            }
            at += Long.BYTES;
        }
        MemorySegment.copy(pages.at(record), JAVA_BYTE, at, value, done, value.length - done);
        return value;
    }

    /** The length of key and value. */
    int bytes(long record) {
        Header header = header(record);
        return header.keyBytes + header.valueBytes;
    }

    /** The id under which the record of a chunk was added. */
    int idOfChunk(long chunk) {
        return pages.at(chunk).get(JAVA_INT_UNALIGNED, Pages.offset(chunk) + (long) Long.BYTES);
    }

    boolean hasChunk(long record, long chunk) {
        long own = firstChunk(record);
        while (own != Pages.NONE && own != chunk) {
            own = linkAt(own);
        }
        return own == chunk;
    }

    private long firstChunk(long record) {
        Header header = header(record);
        return chunksOf(header.valueBytes) == 0 ? Pages.NONE : linkAt(record + header.bytes() + header.keyBytes);
    }

    private static int chunksOf(int valueBytes) {
        return valueBytes <= Slabs.BLOCK_BYTES ? 0 : valueBytes / CHUNK_DATA;
    }

    /** The first byte of a link is not zero, which would be the mark of a free slot. */
    private static void putLink(MemorySegment page, long at, long address) {
        page.set(WORD, at, address << Byte.SIZE | 1);
    }

    private long linkAt(long address) {
        return pages.at(address).get(WORD, Pages.offset(address)) >>> Byte.SIZE;
    }

    private Header header(long record) {
        MemorySegment page = pages.at(record);
        long at = Pages.offset(record);
        int first = varint(page, at);
        return new Header(first - 1, varint(page, at + varintBytes(first)));
    }

    private record Header(int keyBytes, int valueBytes) {
        int bytes() {
            return varintBytes(keyBytes + 1) + varintBytes(valueBytes);
        }
    }

    private static int varintBytes(int number) {
        return (38 - Integer.numberOfLeadingZeros(number | 1)) / 7;
    }

    private static int varint(MemorySegment page, long offset) {
        int number = 0;
        for (int index = 0; ; index++) {
            byte next = page.get(JAVA_BYTE, offset + index);
            number |= (next & 0x7f) << (7 * index);
            if (next >= 0) {
                return number;
            }
        }
    }

    private static int putVarint(MemorySegment page, int offset, int number) {
        int at = offset;
        int rest = number;
        for (; rest > 0x7f; rest >>>= 7) {
            page.set(JAVA_BYTE, at++, (byte) (rest | 0x80));
        }
        page.set(JAVA_BYTE, at, (byte) rest);
        return at + 1;
    }
}
