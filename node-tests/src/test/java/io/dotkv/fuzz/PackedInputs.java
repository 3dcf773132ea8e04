package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.kind;
import static io.dotkv.fuzz.FuzzSteps.rest;
import static io.dotkv.fuzz.FuzzSteps.same;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Packed;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.grpc.codec.TimeLimits;
import io.dotkv.storage.grpc.packed.Confirmations;
import io.dotkv.storage.grpc.packed.HeldValues;
import io.dotkv.storage.grpc.packed.PackedCall;
import io.dotkv.storage.grpc.packed.PackedCodec;
import io.dotkv.storage.grpc.packed.PackedFrame;
import io.dotkv.storage.grpc.packed.PackedRecord;
import java.util.List;

/** The target for packed calls and answers. What is accepted is encoded again, and must come out the same. */
final class PackedInputs {
    private static final TimeLimits LIMITS = new TimeLimits(1_000_000, 2_000_000);
    private static final Dot DOT = new Dot(new Actor(1, 1), 1);
    private static final Bytes VALUE = Bytes.wrap(new byte[64]);
    private static final Row HELD =
            new Row(List.of(new Leaf(DOT, Bytes.EMPTY, HybridTime.ZERO, VALUE)), DotSet.of(DOT));
    private static final Requests.Read READ = new Requests.Read(1, Key.of("k"), 0, HELD);

    private PackedInputs() {}

    /** The first byte says what the others are, and how many values come with a body. */
    static void decode(byte[] input) throws MalformedException {
        byte[] body = rest(input);
        List<Bytes> values = kind(input) >= 4 ? List.of(VALUE) : List.of();
        PackedRecord record = new PackedRecord(1, Bytes.wrap(body), values);
        switch (kind(input) & 3) {
            case 0 -> call(record);
            case 1 -> {
                Row row = PackedCodec.decodeRow(record, READ);
                same(row, () -> PackedCodec.decodeRow(PackedCodec.encode(1, row, HeldValues.NONE), READ));
            }
            case 2 -> {
                List<PackedRecord> records = PackedFrame.decode(PackedFrame.encode(List.of(record)).toBuilder()
                        .setRecords(ByteString.copyFrom(body))
                        .build());
                Packed again = PackedFrame.encode(records);
                same(records, () -> PackedFrame.decode(again));
            }
            default -> Confirmations.decode(ByteString.copyFrom(body));
        }
    }

    private static void call(PackedRecord record) throws MalformedException {
        switch (PackedCodec.decodeCall(record, LIMITS, 0)) {
            case PackedCall.OfRead read ->
                same(HELD, () -> PackedCodec.decodeRow(PackedCodec.encode(1, HELD, read.held()), READ));
            case PackedCall.OfApply apply ->
                same(apply, () -> PackedCodec.decodeCall(PackedCodec.encode(1, apply.request(), 0), LIMITS, 0));
        }
    }
}
