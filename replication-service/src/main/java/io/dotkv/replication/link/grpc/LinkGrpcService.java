package io.dotkv.replication.link.grpc;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.link.v1.LinkServiceGrpc;
import io.dotkv.proto.link.v1.SendRequest;
import io.dotkv.proto.link.v1.SendResponse;
import io.dotkv.replication.api.LinkReceiver;
import io.dotkv.wire.AlgebraCodec;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** Hands the messages of other replication layers to this one. */
public final class LinkGrpcService extends LinkServiceGrpc.LinkServiceImplBase {

    private static final long ANSWER_EVERY_NANOS = 500_000_000;

    private final LinkReceiver receiver;
    private final Clock clock;

    public LinkGrpcService(LinkReceiver receiver, Clock clock) {
        this.receiver = receiver;
        this.clock = clock;
    }

    @Override
    public StreamObserver<SendRequest> send(StreamObserver<SendResponse> responses) {
        ServerCallStreamObserver<SendResponse> call = (ServerCallStreamObserver<SendResponse>) responses;
        // Without a handler, an answer on a cancelled call would throw.
        call.setOnCancelHandler(() -> {});
        return new Incoming(call);
    }

    private final class Incoming implements StreamObserver<SendRequest> {
        private final ServerCallStreamObserver<SendResponse> call;
        private final BatchInflater reader = new BatchInflater();
        private long answeredNanos = clock.monotonicNanos() - ANSWER_EVERY_NANOS;
        private boolean isOver;

        Incoming(ServerCallStreamObserver<SendResponse> call) {
            this.call = call;
        }

        @Override
        public void onNext(SendRequest frame) {
            if (isOver) {
                return;
            }
            try {
                NodeId sender = senderOf(frame);
                reader.read(frame).forEach(message -> receiver.receive(sender, message));
            } catch (MalformedException e) {
                end();
                call.onError(
                        Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asException());
                return;
            }
            long nowNanos = clock.monotonicNanos();
            if (nowNanos - answeredNanos >= ANSWER_EVERY_NANOS && call.isReady()) {
                answeredNanos = nowNanos;
                call.onNext(SendResponse.getDefaultInstance());
            }
        }

        @Override
        public void onError(Throwable failure) {
            end();
        }

        @Override
        public void onCompleted() {
            if (!isOver) {
                end();
                call.onCompleted();
            }
        }

        private void end() {
            isOver = true;
            reader.close();
        }
    }

    private static NodeId senderOf(SendRequest frame) throws MalformedException {
        try {
            return new NodeId(frame.getSender());
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }
}
