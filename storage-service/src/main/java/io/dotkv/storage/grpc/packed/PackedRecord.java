package io.dotkv.storage.grpc.packed;

import io.dotkv.kernel.Bytes;
import java.util.List;

/**
 * One call or answer in packed form.
 *
 * @param id of the call
 * @param body everything but the large payloads
 * @param values the large payloads, in the order in which the body refers to them. They share their arrays with the
 *     leaves, so the calls to several peers hold one copy
 */
public record PackedRecord(long id, Bytes body, List<Bytes> values) {
    /** For the id, two counts, and the tags and lengths of a frame that has only this record. */
    private static final int MAX_HEADER_BYTES = 32;

    /** For the tag and the length of a value. */
    private static final int MAX_VALUE_HEADER_BYTES = 6;

    /** The most bytes that it adds to a message. */
    public int sizeBytes() {
        int bytes = MAX_HEADER_BYTES + body.length();
        for (int index = 0; index < values.size(); index++) {
            bytes += MAX_VALUE_HEADER_BYTES + values.get(index).length();
        }
        return bytes;
    }
}
