package io.dotkv.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * A replica that only acknowledges, and with a journal does so after a sync.
 *
 * <p>A frame has the number of its calls, and then their keys and values, which are never parsed. Frames are answered
 * in their order, with a few bytes for each call. They stand for the version that a real replica names.
 */
final class FloorReplica implements BindableService {
    private static final String SERVICE = "dotkv.bench.Floor";
    private static final int ANSWER_BYTES = 8;

    static final MethodDescriptor<BytesValue, BytesValue> EXCHANGE = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(BytesValue.getDefaultInstance()),
                    ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(SERVICE + "/Exchange")
            .build();

    private final @Nullable FloorJournal journal;

    FloorReplica(@Nullable FloorJournal journal) {
        this.journal = journal;
    }

    void store(ByteString bytes, Runnable stored) {
        if (journal == null) {
            stored.run();
        } else {
            journal.append(bytes, stored);
        }
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(EXCHANGE, ServerCalls.asyncBidiStreamingCall(this::exchange))
                .build();
    }

    private StreamObserver<BytesValue> exchange(StreamObserver<BytesValue> answers) {
        return FloorStream.of(answers, frame -> {
            int calls = frame.getValue().asReadOnlyByteBuffer().getInt();
            BytesValue answer = BytesValue.of(UnsafeByteOperations.unsafeWrap(new byte[calls * ANSWER_BYTES]));
            store(frame.getValue(), () -> answers.onNext(answer));
        });
    }
}
