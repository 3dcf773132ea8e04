package io.dotkv.bus;

import io.dotkv.kernel.Bytes;
import io.dotkv.proto.bus.v1.Space;

/** A name in one of the spaces of the bus. */
public record Topic(Space space, Bytes name) {

    /** Has room for the longest key behind the prefix of a keyspace notification. */
    public static final int MAX_NAME_BYTES = 8 << 10;

    /** About what an entry for it takes in a table. A pattern counts more, since each message is matched with it. */
    long weightBytes() {
        return 256L + (space == Space.PATTERN ? 64L : 1L) * name.length();
    }
}
