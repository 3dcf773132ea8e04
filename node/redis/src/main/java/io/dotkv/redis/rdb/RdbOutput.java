package io.dotkv.redis.rdb;

import io.dotkv.kernel.Bytes;
import java.io.ByteArrayOutputStream;

/** Writes what {@link RdbInput} reads, without compression. One thread. */
final class RdbOutput {

    private final ByteArrayOutputStream bytes;

    RdbOutput(int expectedBytes) {
        bytes = new ByteArrayOutputStream(expectedBytes);
    }

    RdbOutput littleEndian(long number, int width) {
        for (int at = 0; at < width; at++) {
            bytes.write((int) (number >> (at * Byte.SIZE)));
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
        bytes.writeBytes(string.array());
        return this;
    }

    RdbOutput string(Bytes string) {
        return length(string.length()).raw(string);
    }

    int size() {
        return bytes.size();
    }

    Bytes toBytes() {
        return Bytes.wrap(bytes.toByteArray());
    }
}
