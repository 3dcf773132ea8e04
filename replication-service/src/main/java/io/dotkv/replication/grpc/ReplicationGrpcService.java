package io.dotkv.replication.grpc;

import static io.dotkv.replication.grpc.RpcAnswer.unary;
import static io.dotkv.replication.grpc.Rpcs.serve;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.replication.v1.CombineSetsRequest;
import io.dotkv.proto.replication.v1.CombineSetsResponse;
import io.dotkv.proto.replication.v1.ConvergeRequest;
import io.dotkv.proto.replication.v1.ConvergeResponse;
import io.dotkv.proto.replication.v1.DeleteManyRequest;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.ExpireRequest;
import io.dotkv.proto.replication.v1.ExpireResponse;
import io.dotkv.proto.replication.v1.ExplainRequest;
import io.dotkv.proto.replication.v1.ExplainResponse;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.GetPullsRequest;
import io.dotkv.proto.replication.v1.GetPullsResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.PullNowRequest;
import io.dotkv.proto.replication.v1.PullNowResponse;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceImplBase;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import io.dotkv.proto.replication.v1.ScrubRequest;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.proto.replication.v1.UpdateResponse;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.ReplicationAdmin;
import io.dotkv.replication.grpc.codec.ContentCodec;
import io.dotkv.replication.grpc.codec.ConvergenceCodec;
import io.dotkv.replication.grpc.codec.ExplainCodec;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.ReplicationAnswerCodec;
import io.dotkv.replication.grpc.codec.ReplicationRequestCodec;
import io.dotkv.replication.grpc.codec.ScrubCodec;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;

/**
 * Offers the replication layer over gRPC. Each rpc is decoded and checked, handed to the layer, and its result encoded;
 * unary calls and pipelines share this. Handlers never block, so they may run on an event loop.
 */
public final class ReplicationGrpcService extends ReplicationServiceImplBase {

    private final Replication replication;
    private final ReplicationAdmin admin;
    private final Clock clock;
    private final ReplicationRequestCodec codec;
    private final ReplicationGrpcSettings settings;

    /** For the answers of all pipelines and batches that clients have not received yet. */
    private final ByteBudget room;

    /** A service; {@code requestIds} makes ids for writes whose client gave none. */
    public ReplicationGrpcService(
            Replication replication,
            ReplicationAdmin admin,
            Clock clock,
            Supplier<String> requestIds,
            ReplicationGrpcSettings settings) {
        this.replication = replication;
        this.admin = admin;
        this.clock = clock;
        this.codec = new ReplicationRequestCodec(
                settings.maxValueBytes(), settings.isSloppy(), requestIds, clock::wallMillis);
        this.settings = settings;
        this.room = new ByteBudget(settings.maxWaitingAnswerBytes());
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> out) {
        put(request, deadlineNanos(), unary(out));
    }

    void put(PutRequest request, long deadlineNanos, RpcAnswer<PutResponse> answer) {
        serve(
                () -> codec.decode(request, deadlineNanos),
                replication::write,
                ReplicationAnswerCodec::put,
                request.getIfAbsent() || request.getIfFound() || request.getIfContext()
                        ? new ConditionalPut(this, request, deadlineNanos, answer)
                        : answer);
    }

    @Override
    public void expire(ExpireRequest request, StreamObserver<ExpireResponse> out) {
        long deadlineNanos = deadlineNanos();
        serve(
                () -> codec.decode(request, deadlineNanos),
                replication::write,
                ReplicationAnswerCodec::expire,
                unary(out));
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> out) {
        get(request, deadlineNanos(), unary(out));
    }

    void get(GetRequest request, long deadlineNanos, RpcAnswer<GetResponse> answer) {
        serve(
                () -> codec.decode(request, deadlineNanos),
                replication::read,
                (read, result) -> ReplicationAnswerCodec.get(read.key(), result, request.getForm()),
                answer);
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> out) {
        delete(request, deadlineNanos(), unary(out));
    }

    void delete(DeleteRequest request, long deadlineNanos, RpcAnswer<DeleteResponse> answer) {
        serve(() -> codec.decode(request, deadlineNanos), replication::write, ReplicationAnswerCodec::delete, answer);
    }

    @Override
    public void update(UpdateRequest request, StreamObserver<UpdateResponse> out) {
        update(request, deadlineNanos(), unary(out));
    }

    void update(UpdateRequest request, long deadlineNanos, RpcAnswer<UpdateResponse> answer) {
        serve(() -> codec.decode(request, deadlineNanos), replication::write, ReplicationAnswerCodec::update, answer);
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> out) {
        read(request, deadlineNanos(), unary(out));
    }

    void read(ReadRequest request, long deadlineNanos, RpcAnswer<ReadResponse> answer) {
        serve(() -> codec.decode(request, deadlineNanos), replication::content, ContentCodec::read, answer);
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanResponse> out) {
        long deadlineNanos = deadlineNanos();
        serve(
                () -> codec.decode(request, deadlineNanos),
                replication::scan,
                (scan, result) -> ReplicationAnswerCodec.scan(result, request),
                unary(out));
    }

    @Override
    public void getMany(GetManyRequest request, StreamObserver<GetManyResponse> out) {
        new BatchRpc(this, room.new Share(), deadlineNanos()).getMany(request, unary(out));
    }

    @Override
    public void putMany(PutManyRequest request, StreamObserver<PutManyResponse> out) {
        new BatchRpc(this, room.new Share(), deadlineNanos()).putMany(request, unary(out));
    }

    @Override
    public void deleteMany(DeleteManyRequest request, StreamObserver<DeleteManyResponse> out) {
        new BatchRpc(this, room.new Share(), deadlineNanos()).deleteMany(request, unary(out));
    }

    @Override
    public void combineSets(CombineSetsRequest request, StreamObserver<CombineSetsResponse> out) {
        new BatchRpc(this, room.new Share(), deadlineNanos()).combineSets(request, unary(out));
    }

    @Override
    public void scrub(ScrubRequest request, StreamObserver<ScrubResponse> out) {
        ScrubSession session = new ScrubSession((ServerCallStreamObserver<ScrubResponse>) out);
        serve(
                () -> ScrubCodec.decode(request),
                job -> replication.scrub(job, session),
                (job, result) -> FailureException.valueOf(result),
                session);
    }

    @Override
    public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> out) {
        PipelineSession session =
                new PipelineSession(this, clock, settings, room, (ServerCallStreamObserver<PipelineResponse>) out);
        session.begin();
        return session;
    }

    @Override
    public void converge(ConvergeRequest request, StreamObserver<ConvergeResponse> out) {
        serve(
                () -> ConvergenceCodec.decode(request),
                admin::converge,
                (goal, result) -> ConvergenceCodec.encode(result),
                unary(out));
    }

    @Override
    public void explain(ExplainRequest request, StreamObserver<ExplainResponse> out) {
        serve(
                () -> codec.decode(request),
                admin::explain,
                (key, result) -> ExplainCodec.encode(key, result, request.getForm()),
                unary(out));
    }

    @Override
    public void pullNow(PullNowRequest request, StreamObserver<PullNowResponse> out) {
        serve(() -> request, pull -> admin.pullNow(), (pull, done) -> PullNowResponse.getDefaultInstance(), unary(out));
    }

    @Override
    public void getPulls(GetPullsRequest request, StreamObserver<GetPullsResponse> out) {
        out.onNext(ConvergenceCodec.encode(admin.pulls(), clock.monotonicNanos()));
        out.onCompleted();
    }

    private long deadlineNanos() {
        return Rpcs.deadlineNanos(clock, settings, 0);
    }
}
