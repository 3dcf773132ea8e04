package io.dotkv.commands.rdb;

import io.dotkv.kernel.Bytes;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes what {@link RdbInput} reads, without compression. One thread. */
final class RdbOutput {

    private static final int SPILLED_BYTES = 64 << 10;

    private final @Nullable Consumer<Bytes> file;
    private byte[] bytes;
    private int size;

    RdbOutput(int expectedBytes) {
        this.file = null;
        this.bytes = new byte[expectedBytes];
    }

    /** Holds only a buffer, and passes the bytes on. */
    RdbOutput(Consumer<Bytes> file) {
        this.file = file;
        this.bytes = new byte[SPILLED_BYTES];
    }

    private void makeRoom(int count) {
        if (count > bytes.length - size) {
            spill();
        }
        if (count > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(size + count, 2 * size));
        }
    }

    /** Passes the buffer on, if this is a file. */
    void spill() {
        if (file != null) {
            file.accept(toBytes());
            size = 0;
        }
    }

    RdbOutput littleEndian(long number, int width) {
        makeRoom(width);
        for (int at = 0; at < width; at++) {
            bytes[size++] = (byte) (number >> (at * Byte.SIZE));
        }
        return this;
    }

    RdbOutput code(int code) {
        return littleEndian(code, 1);
    }

    RdbOutput length(long number) {
        if (number >>> 6 == 0) {
            return code((int) number);
        } else if (number >>> 14 == 0) {
            return code(0x40 | (int) (number >> Byte.SIZE)).code((int) number);
        }
        return number >>> Integer.SIZE == 0
                ? code(0x80).littleEndian(Integer.reverseBytes((int) number), Integer.BYTES)
                : code(0x81).littleEndian(Long.reverseBytes(number), Long.BYTES);
    }

    RdbOutput raw(Bytes string) {
        makeRoom(string.length());
        System.arraycopy(string.array(), 0, bytes, size, string.length());
        size += string.length();
        return this;
    }

    RdbOutput zeros(int count) {
        for (int left = count; left > 0; left -= SPILLED_BYTES) {
            raw(Bytes.wrap(new byte[Math.min(left, SPILLED_BYTES)]));
        }
        return this;
    }

    RdbOutput string(Bytes string) {
        return length(string.length()).raw(string);
    }

    int size() {
        return size;
    }

    Bytes toBytes() {
        return Bytes.wrap(Arrays.copyOf(bytes, size));
    }
}
