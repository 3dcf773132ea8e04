package io.dotkv.engine.log;

/**
 * Where a record is. The order of locations is the order in which their records were written.
 *
 * <p>The index holds it in 8 to 11 bytes: the lowest two of the segment's number, five of the offset, and as many of
 * the length as it needs.
 */
record Location(long segment, long offset, int length) implements Comparable<Location> {
    static final int MAX_SEGMENTS = 1 << 16;

    private static final int PLACE_BYTES = 7;
    private static final int OFFSET_BITS = 40;

    byte[] encode() {
        byte[] encoded = new byte[PLACE_BYTES + (39 - Integer.numberOfLeadingZeros(length)) / 8];
        long place = (segment << OFFSET_BITS) | offset;
        for (int at = 0; at < encoded.length; at++) {
            encoded[at] = (byte) (at < PLACE_BYTES ? place >>> (8 * at) : length >>> (8 * (at - PLACE_BYTES)));
        }
        return encoded;
    }

    /** @param first the number of the oldest segment */
    static Location decode(byte[] encoded, long first) {
        long place = 0;
        for (int at = 0; at < PLACE_BYTES; at++) {
            place |= (encoded[at] & 0xffL) << (8 * at);
        }
        int length = 0;
        for (int at = PLACE_BYTES; at < encoded.length; at++) {
            length |= (encoded[at] & 0xff) << (8 * (at - PLACE_BYTES));
        }
        long segment = first + (((place >>> OFFSET_BITS) - first) & (MAX_SEGMENTS - 1));
        return new Location(segment, place & ((1L << OFFSET_BITS) - 1), length);
    }

    @Override
    public int compareTo(Location other) {
        return segment == other.segment ? Long.compare(offset, other.offset) : Long.compare(segment, other.segment);
    }
}
