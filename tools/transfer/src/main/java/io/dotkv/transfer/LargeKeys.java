package io.dotkv.transfer;

import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads a key with large collections in bounded memory. */
interface LargeKeys {

    /** Takes some elements of one collection. */
    interface Parts {
        /** @param expiresAt of the collection */
        default void take(Content<Bytes> elements, Optional<Instant> expiresAt) throws IOException {
            take(elements, List.of(), expiresAt);
        }

        /** @param records of a stream, in their order */
        void take(Content<Bytes> elements, List<StoredRecord> records, Optional<Instant> expiresAt) throws IOException;
    }

    /**
     * Passes all elements of the large collections of a key: first those of a list, in its order. Returns what else the
     * key holds, with the collections that have become small since a scan found them large.
     */
    Content<Bytes> read(Bytes key, Parts parts) throws IOException;

    /** Passes the parts of the string that Redis clients see, in their order; none if the string is gone by now. */
    void readString(Bytes key, Consumer<DumpEntry> parts) throws IOException;

    /** The entry with its string of up to 16 MiB, if the scan has only named that. It is empty if the key is gone. */
    default DumpEntry withString(DumpEntry entry) {
        return entry;
    }
}
