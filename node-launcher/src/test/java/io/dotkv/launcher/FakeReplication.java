package io.dotkv.launcher;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.ConvergeRequest;
import io.dotkv.proto.replication.v1.ConvergeResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.replication.v1.GetPullsRequest;
import io.dotkv.proto.replication.v1.GetPullsResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import io.dotkv.proto.replication.v1.ScrubRequest;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.proto.replication.v1.UpdateResponse;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The replication layer of a fake node: serves from the store, or fails as it is told, key by key. */
final class FakeReplication extends FakeBatches {
    private final FakeStore store;
    /** What calls for convergence are answered, one after the other; the last one again and again. */
    final Deque<ConvergeResponse> convergences = new ConcurrentLinkedDeque<>();

    final Queue<ByteString> goals = new ConcurrentLinkedQueue<>();
    volatile UpdateRequest lastUpdate = UpdateRequest.getDefaultInstance();
    volatile ScanRequest lastScan = ScanRequest.getDefaultInstance();
    /** What every read answers. */
    volatile ReadResponse content =
            ReadResponse.newBuilder().setPresence(Presence.NOT_FOUND).build();

    volatile Function<ByteString, Fault> faults = key -> Fault.NONE;

    volatile List<ScrubResponse> scrub = List.of();

    FakeReplication(FakeStore store) {
        this.store = store;
    }

    private <T> void serve(ByteString key, String requestId, Supplier<T> operation, StreamObserver<T> answers) {
        switch (faults.apply(key)) {
            case NONE -> {
                answers.onNext(operation.get());
                answers.onCompleted();
            }
            case UNAVAILABLE ->
                fail(
                        answers,
                        Code.UNAVAILABLE,
                        "1 of 3 replicas is reachable, 2 are needed; nothing was sent.",
                        outcome(Outcome.NOT_APPLIED, requestId));
            case APPLIED_BUT_UNKNOWN -> {
                var _ = operation.get();
                fail(
                        answers,
                        Code.DEADLINE_EXCEEDED,
                        "1 of 2 replicas answered in time.",
                        outcome(Outcome.UNKNOWN, requestId));
            }
            case INVALID -> fail(answers, Code.INVALID_ARGUMENT, "The value is too long.");
            case NO_CLUSTER -> fail(answers, Code.FAILED_PRECONDITION, "No cluster has formed yet.");
            case NOT_OFFERED -> answers.onError(io.grpc.Status.UNIMPLEMENTED.asRuntimeException());
            case SILENT -> {}
        }
    }

    private static void fail(StreamObserver<?> answers, Code code, String message, Any... details) {
        answers.onError(StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(message)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setDomain("dotkv")
                        .setReason("FAKE_" + code)
                        .build()))
                .addAllDetails(List.of(details))
                .build()));
    }

    private static Any outcome(Outcome outcome, String requestId) {
        return Any.pack(WriteOutcome.newBuilder()
                .setOutcome(outcome)
                .setRequestId(requestId)
                .build());
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answers) {
        ByteString key = request.hasRawKey() ? request.getRawKey() : request.getKeyBytes();
        serve(key, request.getRequestId(), () -> store.put(request), answers);
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> answers) {
        ByteString key = request.hasRawKey() ? request.getRawKey() : request.getKeyBytes();
        serve(key, "", () -> store.get(request), answers);
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> answers) {
        serve(request.getRawKey(), request.getRequestId(), () -> store.delete(request), answers);
    }

    @Override
    public void update(UpdateRequest request, StreamObserver<UpdateResponse> answers) {
        Supplier<UpdateResponse> done = () -> {
            lastUpdate = request;
            return UpdateResponse.newBuilder()
                    .addAcknowledgedBy("n1")
                    .addAcknowledgedBy("n2")
                    .setRequestId(request.getRequestId())
                    .build();
        };
        serve(request.getRawKey(), request.getRequestId(), done, answers);
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> answers) {
        serve(request.getRawKey(), "", () -> content, answers);
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanResponse> answers) {
        lastScan = request;
        serve(ByteString.EMPTY, "", () -> store.scan(request), answers);
    }

    @Override
    public void converge(ConvergeRequest request, StreamObserver<ConvergeResponse> answers) {
        goals.add(request.getGoal());
        answers.onNext(convergences.size() > 1 ? convergences.removeFirst() : convergences.getFirst());
        answers.onCompleted();
    }

    @Override
    public void scrub(ScrubRequest request, StreamObserver<ScrubResponse> answers) {
        scrub.forEach(answers::onNext);
        answers.onCompleted();
    }

    @Override
    public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> answers) {
        return new StreamObserver<>() {
            @Override
            public void onNext(PipelineRequest request) {
                PipelineResponse.Builder response =
                        PipelineResponse.newBuilder().setId(request.getId());
                if (request.hasPut()) {
                    put(request.getPut(), new Operation<>(answers, response, response::setPut));
                } else if (request.hasDelete()) {
                    delete(request.getDelete(), new Operation<>(answers, response, response::setDelete));
                } else {
                    get(request.getGet(), new Operation<>(answers, response, response::setGet));
                }
            }

            @Override
            public void onError(Throwable broken) {}

            @Override
            public void onCompleted() {
                answers.onCompleted();
            }
        };
    }

    /** Takes the answer to one operation of a pipeline. */
    private record Operation<T>(
            StreamObserver<PipelineResponse> answers, PipelineResponse.Builder response, Consumer<T> set)
            implements StreamObserver<T> {
        @Override
        public void onNext(T answer) {
            set.accept(answer);
            answers.onNext(response.build());
        }

        @Override
        public void onError(Throwable failure) {
            Status status = Objects.requireNonNull(StatusProto.fromThrowable(failure));
            response.setFailure(Failure.newBuilder()
                    .setCode(status.getCode())
                    .setMessage(status.getMessage())
                    .addAllDetails(status.getDetailsList()));
            answers.onNext(response.build());
        }

        @Override
        public void onCompleted() {}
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
