package io.dotkv.redis.forward.grpc;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.proto.program.v1.ProgramServiceGrpc;
import io.dotkv.proto.program.v1.RunProgramsRequest;
import io.dotkv.proto.program.v1.RunProgramsResponse;
import io.dotkv.redis.forward.FromHome;
import io.dotkv.redis.forward.ProgramHost;
import io.dotkv.redis.forward.ProgramStreams.Receiver;
import io.dotkv.redis.forward.ProgramStreams.Sender;
import io.dotkv.redis.forward.ToHome;
import io.dotkv.replication.api.Principal;
import io.dotkv.security.NodeSecurity;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the gRPC streams on which other nodes forward programs to this node, and gives them to the
 * {@link ProgramHost}, which runs the programs. A node without a Redis port has no host, and refuses the streams. Any
 * thread.
 */
public final class ProgramGrpcService extends ProgramServiceGrpc.ProgramServiceImplBase {

    private final Supplier<Scheduler> schedulers;
    private volatile @Nullable ProgramHost host;

    /** @param schedulers gives the scheduler for the programs of a stream, on the thread of that stream */
    public ProgramGrpcService(Supplier<Scheduler> schedulers) {
        this.schedulers = schedulers;
    }

    public void serve(ProgramHost own) {
        host = own;
    }

    @Override
    public StreamObserver<RunProgramsRequest> runPrograms(StreamObserver<RunProgramsResponse> responses) {
        ServerCallStreamObserver<RunProgramsResponse> out = (ServerCallStreamObserver<RunProgramsResponse>) responses;
        Served stream = new Served(out, NodeSecurity.caller());
        out.setOnReadyThreshold(GrpcProgramStreams.BEHIND_BYTES);
        out.setOnCancelHandler(stream::close);
        return stream;
    }

    /** The home's end of one stream. */
    private final class Served implements StreamObserver<RunProgramsRequest>, Sender<FromHome> {

        private final ServerCallStreamObserver<RunProgramsResponse> out;
        private final Principal peer;

        /** Null until the first request, which names the sender. */
        private volatile @Nullable Receiver<ToHome> requests;

        private volatile boolean isEnded;

        Served(ServerCallStreamObserver<RunProgramsResponse> out, Principal peer) {
            this.out = out;
            this.peer = peer;
        }

        @Override
        public void onNext(RunProgramsRequest request) {
            ProgramHost own = host;
            if (own == null) {
                end(Status.UNIMPLEMENTED.withDescription("this node has no Redis port"));
            } else if (!isEnded) {
                try {
                    ToHome message = ProgramCodec.decode(request);
                    receiverOf(own, request.getSender()).received(message);
                } catch (MalformedException e) {
                    end(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
                }
            }
        }

        private Receiver<ToHome> receiverOf(ProgramHost own, String sender) throws MalformedException {
            Receiver<ToHome> receiver = requests;
            if (receiver == null) {
                if (sender.isEmpty()) {
                    throw new MalformedException("the sender is missing");
                }
                receiver = own.accept(sender, peer, schedulers.get(), this);
                requests = receiver;
            }
            return receiver;
        }

        @Override
        public void onError(Throwable failure) {
            close();
        }

        @Override
        public void onCompleted() {
            close();
        }

        @Override
        public void send(FromHome message) {
            RunProgramsResponse response = ProgramCodec.encode(message);
            synchronized (this) {
                if (!isEnded) {
                    out.onNext(response);
                }
            }
        }

        @Override
        public boolean isBehind() {
            return !out.isReady();
        }

        @Override
        public void close() {
            end(Status.CANCELLED.withDescription("the caller has ended its requests"));
        }

        private void end(Status why) {
            synchronized (this) {
                if (isEnded) {
                    return;
                }
                isEnded = true;
                out.onError(why.asException());
            }
            Receiver<ToHome> receiver = requests;
            if (receiver != null) {
                receiver.broken();
            }
        }
    }
}
