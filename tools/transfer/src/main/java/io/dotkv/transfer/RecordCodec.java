package io.dotkv.transfer;

import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.Optional;

/** Converts between the records that the client library passes on, and what they mean in a stream. */
public final class RecordCodec {

    private RecordCodec() {}

    public static StoredRecord encode(StreamRecord record) {
        return of(StreamRecords.encode(record));
    }

    public static StoredRecord of(Element element) {
        return new StoredRecord(
                LocalScan.bytes(element.name()), LocalScan.bytes(element.rank()), LocalScan.bytes(element.value()));
    }

    /** Empty if it is no record of a stream. */
    static Optional<StreamRecord> decode(StoredRecord record) {
        return Optional.of(elementOf(record)).filter(StreamRecords::isValid).map(StreamRecords::decode);
    }

    public static io.dotkv.kernel.Bytes stored(Bytes bytes) {
        return io.dotkv.kernel.Bytes.wrap(bytes.toByteArray());
    }

    static Element elementOf(StoredRecord record) {
        return new Element(stored(record.name()), stored(record.rank()), stored(record.value()));
    }
}
