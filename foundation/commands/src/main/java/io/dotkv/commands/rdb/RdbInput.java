package io.dotkv.commands.rdb;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.verbs.StringParts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.types.PagedString;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the numbers and strings of a payload, or of a file, of which it holds only a buffer. What is damaged is a
 * {@link CommandException}. One thread.
 */
final class RdbInput {

    static final String DAMAGED = "ERR Bad data format: ";

    /** A longer string of a file is skipped. No node takes it, also not without the frame of a listpack. */
    static final int MAX_STRING_BYTES = Allowance.MAX_BYTES + (64 << 10);

    private static final int BUFFER_BYTES = 64 << 10;

    /** The first byte of a string in LZF. */
    private static final int COMPRESSED = 0xc3;

    /** Three bytes of LZF stand for at most 264. */
    private static final int MAX_EXPANSION = 88;

    private final byte[] bytes;
    private final ValueBudget budget;
    private final @Nullable InputStream file;
    private int end;
    private int at;

    /** The count and the checksum of the bytes before the buffer. */
    private long passedBytes;

    private long passedChecksum;
    private long skippedBytes;

    RdbInput(byte[] bytes, int end, ValueBudget budget) {
        this.bytes = bytes;
        this.end = end;
        this.budget = budget;
        this.file = null;
    }

    /** Its methods also throw {@link UncheckedIOException}, with an {@link EOFException} at the end of the file. */
    RdbInput(InputStream file) {
        this.bytes = new byte[BUFFER_BYTES];
        this.budget = ValueBudget.UNBOUNDED;
        this.file = file;
    }

    static CommandException damaged(String why) {
        return new CommandException(DAMAGED + why);
    }

    static void require(boolean isWell, String why) {
        if (!isWell) {
            throw damaged(why);
        }
    }

    ValueBudget budget() {
        return budget;
    }

    /** Of a file, only what is in the buffer. */
    int remaining() {
        return end - at;
    }

    long position() {
        return passedBytes + at;
    }

    /** Of all bytes that were read. */
    long checksum() {
        return Crc64.after(passedChecksum, bytes, at);
    }

    /** The bytes of a file that were not read. */
    InputStream rest() {
        return new SequenceInputStream(new ByteArrayInputStream(bytes, at, end - at), Objects.requireNonNull(file));
    }

    /** The length of the longest part that was skipped since {@link #beginValue}; 0 if none was. */
    long skippedBytes() {
        return skippedBytes;
    }

    void beginValue() {
        skippedBytes = 0;
    }

    void noteSkipped(long count) {
        skippedBytes = Math.max(skippedBytes, count);
    }

    private void need(long count) {
        require(count >= 0 && (file != null || count <= remaining()), "the payload ends within a value");
    }

    /** Makes sure that the buffer has a byte. */
    private void fill() {
        if (at < end) {
            return;
        }
        need(1);
        passedChecksum = checksum();
        passedBytes += at;
        at = 0;
        end = 0;
        try {
            end = Math.max(0, Objects.requireNonNull(file).read(bytes));
            if (end == 0) {
                throw new EOFException();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int peek() {
        fill();
        return bytes[at] & 0xff;
    }

    int next() {
        fill();
        return bytes[at++] & 0xff;
    }

    /** The result grows with the bytes that come, so a damaged length takes no memory. */
    Bytes raw(long count) {
        need(count);
        byte[] string = new byte[(int) Math.min(count, bytes.length)];
        for (int filled = 0; filled < count; ) {
            fill();
            int part = (int) Math.min(count - filled, remaining());
            if (part > string.length - filled) {
                string = Arrays.copyOf(string, (int) Math.min(count, 2L * string.length));
            }
            System.arraycopy(bytes, at, string, filled, part);
            at += part;
            filled += part;
        }
        return Bytes.wrap(string);
    }

    void skip(long count) {
        need(count);
        for (long left = count; left > 0; ) {
            fill();
            int part = (int) Math.min(left, remaining());
            at += part;
            left -= part;
        }
    }

    /** An unsigned number of so many bytes. */
    long bigEndian(int width) {
        long number = 0;
        for (int left = width; left > 0; left--) {
            number = (number << Byte.SIZE) | next();
        }
        return number;
    }

    /** A signed number of so many bytes. */
    long littleEndian(int width) {
        return Long.reverseBytes(bigEndian(width)) >> (Long.SIZE - width * Byte.SIZE);
    }

    /** An unsigned number of 6, 14, 32 or 64 bits. */
    long length() {
        int first = next();
        if (first < 0x80) {
            return first < 0x40 ? first : ((first & 0x3f) << Byte.SIZE) | next();
        }
        require(first <= 0x81, "a length has an unknown encoding");
        return bigEndian(first == 0x80 ? Integer.BYTES : Long.BYTES);
    }

    /** Reads a count, and then so many items. */
    void repeat(Runnable readItem) {
        long count = length();
        need(count);
        for (long done = 0; done < count; done++) {
            readItem.run();
        }
    }

    /** A string that is plain, an integer, or compressed. One that is {@linkplain #skippedBytes skipped} is empty. */
    Bytes string() {
        if (peek() < 0xc0) {
            return plain(length());
        }
        int encoding = next() & 0x3f;
        require(encoding <= 3, "a string has an unknown encoding");
        return encoding == 3 ? decompressed(length(), length()) : Argument.of(littleEndian(1 << encoding));
    }

    private Bytes plain(long count) {
        return skips(count, count) ? Bytes.EMPTY : raw(count);
    }

    /**
     * Reads a string of a file as one element, or in {@link StringParts} if it needs them. A skipped one gives none.
     */
    void stringInParts(Consumer<Element> parts) {
        boolean isCompressed = peek() == COMPRESSED;
        if (!isCompressed && peek() >= 0xc0) {
            parts.accept(Element.field(Bytes.EMPTY, string()));
            return;
        }
        skip(isCompressed ? 1 : 0);
        long storedBytes = length();
        long plainBytes = isCompressed ? length() : storedBytes;
        if (!StringParts.areNeededFor(plainBytes) || plainBytes > PagedString.MAX_BYTES) {
            Bytes whole = isCompressed ? decompressed(storedBytes, plainBytes) : plain(plainBytes);
            if (skippedBytes == 0) {
                parts.accept(Element.field(Bytes.EMPTY, whole));
            }
        } else if (isCompressed) {
            byte[] window = new byte[StringParts.BYTES];
            lzf(
                    storedBytes,
                    plainBytes,
                    window,
                    offset -> pass(
                            offset,
                            Bytes.wrap(Arrays.copyOf(window, (int) Math.min(window.length, plainBytes - offset))),
                            plainBytes,
                            parts));
        } else {
            for (long offset = 0; offset < plainBytes; offset += StringParts.BYTES) {
                pass(offset, raw(Math.min(StringParts.BYTES, plainBytes - offset)), plainBytes, parts);
            }
        }
    }

    private static void pass(long offset, Bytes part, long length, Consumer<Element> parts) {
        Optional.ofNullable(StringParts.of(offset, part, length)).ifPresent(parts);
    }

    private boolean skips(long storedBytes, long plainBytes) {
        if (file == null || Math.max(storedBytes, plainBytes) <= MAX_STRING_BYTES) {
            return false;
        }
        skip(storedBytes);
        noteSkipped(Math.max(storedBytes, plainBytes));
        return true;
    }

    /** A string that holds a structure. */
    RdbInput nested() {
        Bytes string = string();
        return new RdbInput(string.array(), string.length(), budget);
    }

    /** Reads a string that holds a structure. The reader is left out once a part of the value was skipped. */
    void nested(Consumer<RdbInput> reader) {
        RdbInput structure = nested();
        if (skippedBytes == 0) {
            reader.accept(structure);
        }
    }

    private Bytes decompressed(long packedBytes, long plainBytes) {
        need(packedBytes);
        budget.buffer(plainBytes);
        if (skips(packedBytes, plainBytes)) {
            return Bytes.EMPTY;
        }
        byte[] packed = raw(packedBytes).array();
        require(
                plainBytes >= 0 && plainBytes <= packedBytes * MAX_EXPANSION,
                "a compressed string has the wrong length");
        byte[] plain = new byte[(int) plainBytes];
        new RdbInput(packed, packed.length, budget).lzf(packedBytes, plainBytes, plain, _ -> {});
        return Bytes.wrap(plain);
    }

    /**
     * LZF: runs of up to 32 literal bytes, and copies of earlier output, which may overlap their own.
     *
     * @param window a ring for the output. It holds all output, or at least the 8 KiB that a copy can reach back
     * @param written is told the offset of the window in the output before the window is overwritten, and at the end
     */
    private void lzf(long packedBytes, long plainBytes, byte[] window, IntConsumer written) {
        long packedEnd = position() + packedBytes;
        int offset = 0;
        int filled = 0;
        while (position() < packedEnd) {
            int control = next();
            int copied = control >> 5;
            int count = copied == 0 ? control + 1 : copied + (copied == 7 ? next() : 0) + 2;
            int distance = copied == 0 ? 0 : (((control & 0x1f) << Byte.SIZE) | next()) + 1;
            require(
                    distance <= offset + filled && count <= plainBytes - offset - filled,
                    "a compressed string is damaged");
            for (; count > 0; count--, filled++) {
                if (filled == window.length) {
                    written.accept(offset);
                    offset += filled;
                    filled = 0;
                }
                int from = filled - distance;
                window[filled] = distance == 0 ? (byte) next() : window[from < 0 ? from + window.length : from];
            }
        }
        require(filled == plainBytes - offset && position() == packedEnd, "a compressed string has the wrong length");
        written.accept(offset);
    }
}
