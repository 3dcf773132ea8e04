package io.dotkv.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceImplBase;
import io.dotkv.proto.replication.v1.Value;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A coordinator that only forwards: a put goes to all replicas, and the key of a get to as many as its level needs. Its
 * answers are constants of the size of real ones. Touched from the event loop only.
 */
final class FloorCoordinator extends ReplicationServiceImplBase {
    private static final String CONTEXT = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8gISIjJCUmJygpKissLS4v";
    private static final PutResponse STORED = PutResponse.newBuilder()
            .setContext(CONTEXT)
            .setReplaced(1)
            .addAcknowledgedBy("n1")
            .addAcknowledgedBy("n2")
            .setRequestId("00000000-0000-0000-0000-000000000000")
            .build();

    private final List<FloorPeer> peers;
    private final FloorReplica own;
    private final GetResponse found;

    FloorCoordinator(List<FloorPeer> peers, FloorReplica own, int valueBytes) {
        this.peers = List.copyOf(peers);
        this.own = own;
        byte[] value = new byte[valueBytes];
        new SplittableRandom(1).nextBytes(value);
        this.found = GetResponse.newBuilder()
                .setPresence(Presence.FOUND)
                .addValues(Value.newBuilder()
                        .setRawValue(UnsafeByteOperations.unsafeWrap(value))
                        .setWrittenAt(Timestamp.newBuilder().setSeconds(1))
                        .setDot("1.1:123456"))
                .setContext(CONTEXT)
                .addAnsweredBy("n1")
                .addAnsweredBy("n2")
                .build();
    }

    private static int replicas(Consistency level) {
        return switch (level) {
            case ONE -> 1;
            case TWO, QUORUM, LOCAL_QUORUM, EACH_QUORUM, CONSISTENCY_UNSPECIFIED, UNRECOGNIZED -> 2;
            case ALL -> 3;
        };
    }

    /** Runs the task when the result has been run so many times. */
    private static Runnable after(int needed, Runnable task) {
        return new Runnable() {
            private int answers;

            @Override
            public void run() {
                answers++;
                if (answers == needed) {
                    task.run();
                }
            }
        };
    }

    private void write(PutRequest request, Runnable done) {
        Runnable answered = after(replicas(request.getConsistency()), done);
        ByteString bytes = request.getRawKey().concat(request.getRawValue());
        peers.forEach(peer -> peer.call(bytes, answered));
        own.store(bytes, answered);
    }

    private void read(GetRequest request, Runnable done) {
        int needed = replicas(request.getConsistency());
        Runnable answered = after(needed, done);
        for (int peer = 0; peer < needed - 1; peer++) {
            peers.get(peer).call(request.getRawKey(), answered);
        }
        answered.run();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answers) {
        write(request, () -> end(answers, STORED));
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> answers) {
        read(request, () -> end(answers, found));
    }

    private static <T> void end(StreamObserver<T> answers, T answer) {
        answers.onNext(answer);
        answers.onCompleted();
    }

    @Override
    public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> answers) {
        return FloorStream.of(answers, request -> {
            PipelineResponse.Builder response = PipelineResponse.newBuilder().setId(request.getId());
            if (request.hasPut()) {
                write(
                        request.getPut(),
                        () -> answers.onNext(response.setPut(STORED).build()));
            } else {
                read(
                        request.getGet(),
                        () -> answers.onNext(response.setGet(found).build()));
            }
        });
    }
}
