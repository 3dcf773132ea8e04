package io.dotkv.commands.rdb;

import io.dotkv.kernel.Bytes;

/** Writes what {@link PackedStrings#listpack} reads. One thread. */
final class ListpackWriter {

    private static final int FRAME_BYTES = 7;

    private final RdbOutput items = new RdbOutput(256);
    private final RdbVersion version;
    private int count;

    ListpackWriter(RdbVersion version) {
        this.version = version;
    }

    ListpackWriter add(long number) {
        int before = items.size();
        if (number >>> 7 == 0) {
            items.code((int) number);
        } else {
            items.code(0xf4).littleEndian(number, Long.BYTES);
        }
        return endItem(items.size() - before);
    }

    ListpackWriter add(Bytes string) {
        int before = items.size();
        if (string.length() < 0x40) {
            items.code(0x80 | string.length());
        } else if (string.length() < 0x1000) {
            items.code(0xe0 | (string.length() >> Byte.SIZE)).code(string.length());
        } else {
            items.code(0xf0).littleEndian(string.length(), Integer.BYTES);
        }
        return endItem(items.raw(string).size() - before);
    }

    /** Whether servers before Valkey 9 expect the length of this string to take one byte more than later ones do. */
    static boolean hasAmbiguousLength(Bytes string) {
        return isAmbiguous(1 + Integer.BYTES + string.length());
    }

    private static boolean isAmbiguous(int length) {
        return length == (1 << 14) - 1 || length == (1 << 21) - 1;
    }

    private ListpackWriter endItem(int length) {
        int width = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length), 7)
                + (version != RdbVersion.VALKEY_9 && isAmbiguous(length) ? 1 : 0);
        for (int left = width - 1; left >= 0; left--) {
            items.code((length >> (7 * left)) | (left == width - 1 ? 0 : 0x80));
        }
        count++;
        return this;
    }

    /** Writes the listpack as a string. */
    void writeTo(RdbOutput out) {
        int length = items.size() + FRAME_BYTES;
        out.length(length)
                .littleEndian(length, Integer.BYTES)
                .littleEndian(Math.min(count, PackedStrings.MANY), Short.BYTES)
                .raw(items.toBytes())
                .code(PackedStrings.END);
    }
}
