package io.dotkv.engine.log;

/** The segments that a snapshot or a cursor reads, which stay open until it releases them. */
record PinnedSegments(Segments owner, SegmentList list, DamageFlag damage) {
    /** The value at a location that the index gave. */
    byte[] value(byte[] indexed) {
        Location location = list.locate(indexed);
        byte[] value = list.of(location).value(location);
        if (value == null) {
            throw damage.found(location);
        }
        return value;
    }

    void release() {
        owner.release(list);
    }
}
