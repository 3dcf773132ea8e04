package io.dotkv.storage.grpc.codec;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.FetchSegments;
import io.dotkv.proto.storage.v1.FetchedSegments;
import io.dotkv.proto.storage.v1.SpillProgram;
import io.dotkv.proto.storage.v1.SpilledProgram;
import io.dotkv.proto.storage.v1.StoreSegments;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;

/** Converts the calls about the segments of large programs. */
final class SegmentCodec {

    private SegmentCodec() {}

    static SpillProgram encode(BatchCall.SpillProgram call) {
        return SpillProgram.newBuilder()
                .setProgram(CommitCodec.encode(call.program()))
                .setHolder(call.holder())
                .setWrites(call.writes())
                .setBatched(call.isBatched())
                .build();
    }

    static BatchCall.SpillProgram decode(SpillProgram call, long deadlineNanos) throws MalformedException {
        return new BatchCall.SpillProgram(
                call.getHolder(),
                CommitCodec.decode(call.getProgram()),
                StorageRequestCodec.notNegative("writes", call.getWrites()),
                call.getBatched(),
                deadlineNanos);
    }

    static SpilledProgram encode(BatchCall.Spilled spilled) {
        SpilledProgram.Builder message = SpilledProgram.newBuilder().setSegments(spilled.segments());
        if (spilled.batch() != null) {
            message.setBatch(BatchCodec.encode(spilled.batch()));
        }
        return message.build();
    }

    static BatchCall.Spilled decode(SpilledProgram answer) throws MalformedException {
        return new BatchCall.Spilled(
                StorageRequestCodec.notNegative("segments", answer.getSegments()),
                answer.hasBatch() ? BatchCodec.decode(answer.getBatch()) : null);
    }

    static FetchSegments encode(BatchCall.FetchSegments call) {
        return FetchSegments.newBuilder()
                .setBatch(BatchCodec.encode(call.id()))
                .setFirst(call.first())
                .build();
    }

    static BatchCall.FetchSegments decode(FetchSegments call, long deadlineNanos) throws MalformedException {
        return new BatchCall.FetchSegments(
                BatchCodec.decode(call.getBatch()),
                StorageRequestCodec.notNegative("first", call.getFirst()),
                deadlineNanos);
    }

    static FetchedSegments encode(List<Bytes> segments) {
        return FetchedSegments.newBuilder()
                .addAllSegments(Lists.transform(segments, AlgebraCodec::encode))
                .build();
    }

    static List<Bytes> decode(FetchedSegments answer) {
        return bytesOf(answer.getSegmentsList());
    }

    static StoreSegments encode(BatchCall.StoreSegments call) {
        return StoreSegments.newBuilder()
                .setBatch(BatchCodec.encode(call.id()))
                .setFirst(call.first())
                .addAllSegments(Lists.transform(call.segments(), AlgebraCodec::encode))
                .setKept(call.isKept())
                .build();
    }

    static BatchCall.StoreSegments decode(StoreSegments call, long deadlineNanos) throws MalformedException {
        return new BatchCall.StoreSegments(
                BatchCodec.decode(call.getBatch()),
                StorageRequestCodec.notNegative("first", call.getFirst()),
                bytesOf(call.getSegmentsList()),
                call.getKept(),
                deadlineNanos);
    }

    private static List<Bytes> bytesOf(List<ByteString> segments) {
        return segments.stream().map(AlgebraCodec::decode).toList();
    }
}
