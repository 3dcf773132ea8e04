package io.dotkv.storage.grpc.packed;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.codec.TimeLimits;
import io.dotkv.wire.AlgebraCodec;

/**
 * Converts reads, applies and rows to packed records and back. An invalid record is refused with an explanation, by the
 * same rules as a message.
 *
 * <pre>
 * read    byte 1, or 3 if it is local; varint placement, varint microseconds left, bytes key, held values;
 *         from format 8 on, the first byte is 16 higher if the row may be stale
 * apply   byte 2, varint placement, varint microseconds left, bytes request id, delta;
 *         from format 6 on also byte 4, the same, and the facts of the attempt;
 *         from format 7 on, the first byte is 8 higher if an epoch follows at the end
 * answer  row
 * </pre>
 */
public final class PackedCodec {
    private static final int READ = 1;
    private static final int APPLY = 2;
    private static final int LOCAL_READ = 3;
    private static final int RANKED_APPLY = 4;
    private static final int WITH_EPOCH = 8;
    private static final int STALE = 16;

    /** With one leaf and three actors, beside the key and the request id. */
    private static final int USUAL_BYTES = 96;

    private PackedCodec() {}

    public static PackedRecord encode(long id, Requests.Read read, long nowNanos) {
        RecordWriter record =
                new RecordWriter(USUAL_BYTES / 2 + read.key().bytes().length());
        record.body.writeByte((read.isLocal() ? LOCAL_READ : READ) | (read.mayBeStale() ? STALE : 0));
        record.body.writeVarint(read.placement());
        record.body.writeVarint(TimeLimits.microsLeft(read.deadlineNanos(), nowNanos));
        record.body.writeBytes(read.key().bytes());
        HeldValues.write(record.body, read.held().leaves());
        return record.finish(id);
    }

    public static PackedRecord encode(long id, Requests.Apply apply, long nowNanos) {
        Bytes requestId = Bytes.utf8(apply.requestId());
        RecordWriter record = new RecordWriter(
                USUAL_BYTES + requestId.length() + apply.delta().key().bytes().length());
        AttemptFacts facts = apply.delta().attempt();
        record.body.writeByte(
                (facts == null ? APPLY : RANKED_APPLY) | (apply.epoch().isNone() ? 0 : WITH_EPOCH));
        record.body.writeVarint(apply.placement());
        record.body.writeVarint(TimeLimits.microsLeft(apply.deadlineNanos(), nowNanos));
        record.body.writeBytes(requestId);
        record.write(apply.delta());
        if (facts != null) {
            AttemptEncoding.write(record.body, facts);
        }
        if (!apply.epoch().isNone()) {
            apply.epoch().writeTo(record.body);
        }
        return record.finish(id);
    }

    /** @param nowNanos from when the time of the call runs */
    public static PackedCall decodeCall(PackedRecord packed, TimeLimits limits, long nowNanos)
            throws MalformedException {
        RecordReader record = new RecordReader(packed);
        ByteReader body = record.body;
        int kind = body.readByte();
        long placement = StorageRequestCodec.placement(body.readVarint());
        long deadlineNanos = limits.deadline(body.readVarint(), nowNanos);
        try {
            PackedCall call = switch (kind) {
                case READ, LOCAL_READ, READ | STALE, LOCAL_READ | STALE ->
                    new PackedCall.OfRead(
                            new Requests.Read(
                                    placement,
                                    new Key(body.readBytes()),
                                    deadlineNanos,
                                    Row.EMPTY,
                                    (kind & ~STALE) == LOCAL_READ,
                                    (kind & STALE) != 0),
                            HeldValues.read(body));
                case APPLY, RANKED_APPLY, APPLY | WITH_EPOCH, RANKED_APPLY | WITH_EPOCH -> {
                    String requestId = requestId(body);
                    Delta delta = record.delta().withAttempt((kind & APPLY) != 0 ? null : AttemptEncoding.read(body));
                    HomeEpoch epoch = (kind & WITH_EPOCH) == 0 ? HomeEpoch.NONE : HomeEpoch.readFrom(body);
                    yield new PackedCall.OfApply(new Requests.Apply(placement, delta, requestId, deadlineNanos, epoch));
                }
                default -> throw new MalformedException("a packed call is a read or an apply, not " + kind);
            };
            record.expectEnd();
            return call;
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }

    private static String requestId(ByteReader body) throws MalformedException {
        ByteString id = AlgebraCodec.encode(body.readBytes());
        if (!id.isValidUtf8()) {
            throw new MalformedException("a request id is text in UTF-8");
        }
        return StorageRequestCodec.requestId(id.toStringUtf8(), id);
    }

    /** The answer to a read, without the payloads that its caller holds. */
    public static PackedRecord encode(long id, Row row, HeldValues held) {
        RecordWriter record = new RecordWriter(USUAL_BYTES);
        record.write(row, held);
        return record.finish(id);
    }

    /** The whole row of an answer to this read. */
    public static Row decodeRow(PackedRecord packed, Requests.Read read) throws MalformedException {
        RecordReader record = new RecordReader(packed);
        try {
            Row row = record.row(read.held());
            record.expectEnd();
            return row;
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }
}
