package io.dotkv.transfer.redis;

import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.transfer.RecordCodec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One key of a source, which is read page by page. One thread at a time. */
interface SourceKey extends AutoCloseable {

    /** No node takes more in one piece. */
    int MAX_VALUE_BYTES = 16 << 20;

    /**
     * An element.
     *
     * @param first a string, a member, a field, the value in a list, or the name of a record of a stream
     * @param second the value of a field or record, a score as text, or the offset of a further part of a string; else
     *     empty
     * @param rank of a record, and of a field that expires; else empty
     */
    record SourceItem(Bytes first, Bytes second, Bytes rank) {
        SourceItem(Bytes first, Bytes second) {
            this(first, second, Bytes.EMPTY);
        }

        static SourceItem of(StoredRecord record) {
            return new SourceItem(record.name(), record.value(), record.rank());
        }

        /** The offset of a part of a string. Each part is a page of its own. */
        int offset() {
            return second.isEmpty() ? 0 : Integer.parseInt(second.text().orElseThrow());
        }

        StoredRecord record() {
            return new StoredRecord(first, rank, second);
        }

        /** Whether some of these can be written only as records. */
        static boolean needRecords(List<SourceItem> page) {
            return page.stream().anyMatch(item -> !item.rank.isEmpty());
        }

        int sizeBytes() {
            return first.size() + second.size();
        }

        double score() {
            try {
                return Double.parseDouble(second.text().orElse("").replace("inf", "Infinity"));
            } catch (NumberFormatException _) {
                throw SourceConnection.strange();
            }
        }
    }

    Bytes name();

    StoredKind kind();

    Optional<Instant> expiresAt();

    /**
     * The next elements; none at the end.
     *
     * @throws NotImported if this key cannot be read
     * @throws SourceException if the source cannot be read any more
     */
    List<SourceItem> next();

    @Override
    void close();

    static void requireSmall(long bytes) {
        if (bytes > MAX_VALUE_BYTES) {
            throw new NotImported(
                    NotImported.Why.TOO_LARGE, "a value has " + bytes + " bytes, more than any node takes");
        }
    }

    /** How many elements a page adds to the key. Of the records of a stream, only the entries count. */
    default int elementsIn(List<SourceItem> page) {
        return kind() == StoredKind.STREAM
                ? (int) page.stream()
                        .filter(item -> StreamRecords.isEntry(RecordCodec.stored(item.rank)))
                        .count()
                : page.size();
    }

    /** Why a cluster with a node of an earlier release cannot take its records. */
    default NotImported needsUpgrade() {
        if (kind() == StoredKind.STRING) {
            return new NotImported(
                    NotImported.Why.TOO_LARGE,
                    "strings of more than 16 MiB need all nodes of the cluster to be upgraded");
        }
        boolean isStream = kind() == StoredKind.STREAM;
        return new NotImported(
                isStream ? NotImported.Why.TYPE : NotImported.Why.FIELD_EXPIRY,
                (isStream ? "streams" : "fields that expire") + " need all nodes of the cluster to be upgraded");
    }
}
