package io.dotkv.cli;

import com.google.protobuf.ByteString;
import io.dotkv.proto.replication.v1.ConvergeRequest;
import io.dotkv.proto.replication.v1.ConvergeResponse;
import io.dotkv.proto.replication.v1.GetPullsRequest;
import io.dotkv.proto.replication.v1.GetPullsResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceImplBase;
import io.dotkv.proto.replication.v1.ScrubRequest;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;

/** What a fake node reports of replicas that lag or are damaged. */
final class FakeRepairs extends ReplicationServiceImplBase {
    /** What calls for convergence are answered, one after the other; the last one again and again. */
    final Deque<ConvergeResponse> convergences = new ConcurrentLinkedDeque<>();

    final Queue<ByteString> goals = new ConcurrentLinkedQueue<>();

    final Queue<Deadline> deadlines = new ConcurrentLinkedQueue<>();

    volatile List<ScrubResponse> scrub = List.of();

    @Override
    public void converge(ConvergeRequest request, StreamObserver<ConvergeResponse> answers) {
        goals.add(request.getGoal());
        deadlines.add(Context.current().getDeadline());
        answers.onNext(convergences.size() > 1 ? convergences.removeFirst() : convergences.getFirst());
        answers.onCompleted();
    }

    @Override
    public void scrub(ScrubRequest request, StreamObserver<ScrubResponse> answers) {
        scrub.forEach(answers::onNext);
        answers.onCompleted();
    }

    @Override
    public void getPulls(GetPullsRequest request, StreamObserver<GetPullsResponse> answers) {
        GetPullsResponse.Builder pulls = GetPullsResponse.newBuilder();
        pulls.addPeersBuilder()
                .setNode("n9")
                .setFailures(2)
                .setProblem("it sends nothing")
                .setProblemMillis(40_000);
        answers.onNext(pulls.build());
        answers.onCompleted();
    }
}
