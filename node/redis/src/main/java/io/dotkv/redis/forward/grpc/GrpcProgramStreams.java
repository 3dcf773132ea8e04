package io.dotkv.redis.forward.grpc;

import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.program.v1.ProgramServiceGrpc;
import io.dotkv.proto.program.v1.RunProgramsRequest;
import io.dotkv.proto.program.v1.RunProgramsResponse;
import io.dotkv.redis.forward.FromHome;
import io.dotkv.redis.forward.ProgramStreams;
import io.dotkv.redis.forward.ToHome;
import io.dotkv.wire.ConnectBackoff;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the streams on which this node forwards programs to the home. They go to the replication layers of the members,
 * over the existing gRPC channels. Any thread.
 */
public final class GrpcProgramStreams implements ProgramStreams {

    /** A stream counts as congested ({@code isBehind}) while this many bytes wait to be sent. */
    static final int BEHIND_BYTES = 8 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(GrpcProgramStreams.class);

    private final NodeId self;
    private final BiFunction<NodeId, String, Channel> channels;
    private volatile Map<NodeId, String> addresses = Map.of();

    /** @param channels gives the channel to a member at an address */
    public GrpcProgramStreams(NodeId self, BiFunction<NodeId, String, Channel> channels) {
        this.self = self;
        this.channels = channels;
    }

    /** Updates the addresses of the members. Call it whenever the members change. */
    public void follow(List<Member> members) {
        Map<NodeId, String> newest = new TreeMap<>();
        for (Member member : members) {
            member.addresses().replication().ifPresent(address -> newest.put(member.node(), address));
        }
        addresses = newest;
    }

    @Override
    public @Nullable Sender<ToHome> open(NodeId home, Receiver<FromHome> answers) {
        String address = addresses.get(home);
        if (address == null) {
            return null;
        }
        Channel channel = channels.apply(home, address);
        ConnectBackoff.reset(channel);
        Opened stream = new Opened(home, answers);
        Context.ROOT.run(() -> {
            var _ = ProgramServiceGrpc.newStub(channel)
                    .withOnReadyThreshold(BEHIND_BYTES)
                    .runPrograms(stream);
        });
        return stream;
    }

    /** The forwarding node's end of one stream. */
    private final class Opened
            implements ClientResponseObserver<RunProgramsRequest, RunProgramsResponse>, Sender<ToHome> {

        private final NodeId home;
        private final Receiver<FromHome> answers;
        private volatile @Nullable ClientCallStreamObserver<RunProgramsRequest> out;
        private volatile boolean isEnded;

        Opened(NodeId home, Receiver<FromHome> answers) {
            this.home = home;
            this.answers = answers;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<RunProgramsRequest> started) {
            out = started;
        }

        @Override
        public void onNext(RunProgramsResponse response) {
            try {
                answers.received(ProgramCodec.decode(response));
            } catch (MalformedException e) {
                LOG.warn("Node {} has sent a malformed answer to a script or transaction: {}", home, e.getMessage());
                close();
            }
        }

        @Override
        public void onError(Throwable failure) {
            LOG.debug("The stream of programs to node {} has ended: {}", home, Status.fromThrowable(failure));
            onCompleted();
        }

        @Override
        public void onCompleted() {
            isEnded = true;
            answers.broken();
        }

        @Override
        public void send(ToHome message) {
            RunProgramsRequest request = ProgramCodec.encode(self.name(), message);
            synchronized (this) {
                if (!isEnded) {
                    Objects.requireNonNull(out).onNext(request);
                }
            }
        }

        @Override
        public boolean isBehind() {
            return !Objects.requireNonNull(out).isReady();
        }

        @Override
        public synchronized void close() {
            isEnded = true;
            Objects.requireNonNull(out).cancel("the caller has given the stream up", null);
        }
    }
}
