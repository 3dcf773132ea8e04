package io.dotkv.redis.rdb;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.util.Arrays;

/** Reads the numbers and strings of a payload. What is damaged is a {@link CommandException}. One thread. */
final class RdbInput {

    private final byte[] bytes;
    private final int end;
    private final PayloadBudget budget;
    private int at;

    RdbInput(byte[] bytes, int end, PayloadBudget budget) {
        this.bytes = bytes;
        this.end = end;
        this.budget = budget;
    }

    static CommandException damaged(String why) {
        return new CommandException("ERR Bad data format: " + why);
    }

    static void require(boolean isWell, String why) {
        if (!isWell) {
            throw damaged(why);
        }
    }

    int remaining() {
        return end - at;
    }

    private void need(long count) {
        require(count >= 0 && count <= remaining(), "the payload ends within a value");
    }

    int peek() {
        need(1);
        return bytes[at] & 0xff;
    }

    int next() {
        need(1);
        return bytes[at++] & 0xff;
    }

    Bytes raw(long count) {
        need(count);
        at += (int) count;
        return Bytes.wrap(Arrays.copyOfRange(bytes, at - (int) count, at));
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

    /** A string that is plain, an integer, or compressed. */
    Bytes string() {
        if (peek() < 0xc0) {
            return raw(length());
        }
        int encoding = next() & 0x3f;
        require(encoding <= 3, "a string has an unknown encoding");
        return encoding == 3 ? decompressed() : Argument.of(littleEndian(1 << encoding));
    }

    /** A string that holds a structure. */
    RdbInput nested() {
        Bytes string = string();
        return new RdbInput(string.array(), string.length(), budget);
    }

    /** LZF: runs of up to 32 literal bytes, and copies of earlier output, which may overlap their own. */
    private Bytes decompressed() {
        long packedBytes = length();
        long plainBytes = length();
        need(packedBytes);
        budget.buffer(plainBytes);
        byte[] plain = new byte[(int) plainBytes];
        long stop = at + packedBytes;
        int filled = 0;
        while (at < stop) {
            int control = next();
            int copied = control >> 5;
            int count = copied == 0 ? control + 1 : copied + (copied == 7 ? next() : 0) + 2;
            int distance = copied == 0 ? 0 : (((control & 0x1f) << Byte.SIZE) | next()) + 1;
            require(distance <= filled && count <= plain.length - filled, "a compressed string is damaged");
            for (; count > 0; count--, filled++) {
                plain[filled] = distance == 0 ? (byte) next() : plain[filled - distance];
            }
        }
        require(at == stop && filled == plain.length, "a compressed string has the wrong length");
        return Bytes.wrap(plain);
    }
}
