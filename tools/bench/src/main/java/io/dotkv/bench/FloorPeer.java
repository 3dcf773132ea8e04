package io.dotkv.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The stream from a floor node to a {@link FloorReplica}. Each frame contains all calls since the last one. Touched
 * from the event loop only.
 */
final class FloorPeer implements StreamObserver<BytesValue> {
    private static final int FRAME_BYTES = 1 << 20;

    private final Channel channel;
    private final Executor loop;
    private final Queue<List<Runnable>> sent = new ArrayDeque<>();
    private List<Runnable> unsent = new ArrayList<>();
    private ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES).position(Integer.BYTES);
    private @Nullable StreamObserver<BytesValue> stream;

    FloorPeer(Channel channel, Executor loop) {
        this.channel = channel;
        this.loop = loop;
    }

    /** Makes a call; the task runs when it is answered. */
    void call(ByteString bytes, Runnable answered) {
        if (bytes.size() > frame.remaining()) {
            flush();
        }
        if (bytes.size() > frame.remaining()) {
            frame = ByteBuffer.allocate(Integer.BYTES + bytes.size()).position(Integer.BYTES);
        }
        bytes.copyTo(frame);
        unsent.add(answered);
        if (unsent.size() == 1) {
            loop.execute(this::flush);
        }
    }

    private void flush() {
        if (unsent.isEmpty()) {
            return;
        }
        StreamObserver<BytesValue> now = stream;
        if (now == null) {
            CallOptions options = CallOptions.DEFAULT.withWaitForReady();
            // A stream that is opened within a client's call would be cancelled with it.
            Context outer = Context.ROOT.attach();
            now = ClientCalls.asyncBidiStreamingCall(channel.newCall(FloorReplica.EXCHANGE, options), this);
            Context.ROOT.detach(outer);
            stream = now;
        }
        ByteString bytes = ByteString.copyFrom(frame.putInt(0, unsent.size()).flip());
        frame.clear().position(Integer.BYTES);
        sent.add(unsent);
        unsent = new ArrayList<>();
        now.onNext(BytesValue.of(bytes));
    }

    @Override
    public void onNext(BytesValue answer) {
        sent.remove().forEach(Runnable::run);
    }

    @Override
    public void onError(Throwable broken) {
        onCompleted();
    }

    @Override
    public void onCompleted() {
        stream = null;
        sent.clear();
    }
}
