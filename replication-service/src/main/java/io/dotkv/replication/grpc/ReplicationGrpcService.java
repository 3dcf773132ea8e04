package io.dotkv.replication.grpc;

import io.dotkv.proto.replication.v1.ConvergeRequest;
import io.dotkv.proto.replication.v1.ConvergeResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.ExpireRequest;
import io.dotkv.proto.replication.v1.ExpireResponse;
import io.dotkv.proto.replication.v1.ExplainRequest;
import io.dotkv.proto.replication.v1.ExplainResponse;
import io.dotkv.proto.replication.v1.GetPullsRequest;
import io.dotkv.proto.replication.v1.GetPullsResponse;
import io.dotkv.proto.replication.v1.GetRegionLagRequest;
import io.dotkv.proto.replication.v1.GetRegionLagResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PullNowRequest;
import io.dotkv.proto.replication.v1.PullNowResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.proto.replication.v1.UpdateResponse;
import io.dotkv.replication.api.AdminOperation;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.KeyExplanation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.grpc.codec.ConvergenceCodec;
import io.dotkv.replication.grpc.codec.ExplainCodec;
import io.dotkv.replication.grpc.codec.RegionLagCodec;
import io.dotkv.replication.grpc.codec.ReplicationAnswerCodec;
import io.dotkv.replication.grpc.codec.ReplicationRequestCodec;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.function.Supplier;

/** Offers plain keys, data types and the care of replicas over gRPC. Calls, batches and pipelines share the codecs. */
public final class ReplicationGrpcService implements BindableService {

    private final Rpcs rpcs;
    private final ReplicationRequestCodec codec;
    private final Pipelines pipelines;

    /** @param requestIds makes ids for writes whose client gave none */
    public ReplicationGrpcService(Pipelines pipelines, Supplier<String> requestIds) {
        this.pipelines = pipelines;
        this.rpcs = pipelines.rpcs();
        this.codec = new ReplicationRequestCodec(
                rpcs.settings().maxValueBytes(), rpcs.settings().isSloppy(), requestIds, rpcs.clock()::wallMillis);
    }

    @Override
    public ServerServiceDefinition bindService() {
        BatchRpcs batches = new BatchRpcs(this, rpcs);
        return ServerServiceDefinition.builder(ReplicationServiceGrpc.getServiceDescriptor())
                .addMethod(ReplicationServiceGrpc.getPutMethod(), rpcs.unary(this::put))
                .addMethod(ReplicationServiceGrpc.getGetMethod(), rpcs.unary(this::get))
                .addMethod(ReplicationServiceGrpc.getDeleteMethod(), rpcs.unary(this::delete))
                .addMethod(ReplicationServiceGrpc.getUpdateMethod(), rpcs.unary(this::update))
                .addMethod(ReplicationServiceGrpc.getReadMethod(), rpcs.unary(this::read))
                .addMethod(ReplicationServiceGrpc.getExpireMethod(), rpcs.unary(this::expire))
                .addMethod(ReplicationServiceGrpc.getScanMethod(), rpcs.unary(this::scan))
                .addMethod(ReplicationServiceGrpc.getGetManyMethod(), rpcs.unary(batches::getMany))
                .addMethod(ReplicationServiceGrpc.getPutManyMethod(), rpcs.unary(batches::putMany))
                .addMethod(ReplicationServiceGrpc.getDeleteManyMethod(), rpcs.unary(batches::deleteMany))
                .addMethod(ReplicationServiceGrpc.getCombineSetsMethod(), rpcs.unary(batches::combineSets))
                .addMethod(ReplicationServiceGrpc.getPipelineMethod(), pipelines.handler(new PlainPipeline(this)))
                .addMethod(ReplicationServiceGrpc.getExplainMethod(), rpcs.unary(this::explain))
                .addMethod(ReplicationServiceGrpc.getScrubMethod(), rpcs.streaming(ScrubSession::decode))
                .addMethod(ReplicationServiceGrpc.getConvergeMethod(), rpcs.unary(this::converge))
                .addMethod(ReplicationServiceGrpc.getPullNowMethod(), rpcs.unary(this::pullNow))
                .addMethod(ReplicationServiceGrpc.getGetPullsMethod(), rpcs.unary(this::getPulls))
                .addMethod(ReplicationServiceGrpc.getGetRegionLagMethod(), rpcs.unary(this::getRegionLag))
                .build();
    }

    Decoded<AppliedWrite, PutResponse> put(PutRequest request, long deadlineNanos) {
        Operation<AppliedWrite> put = codec.decode(request, deadlineNanos);
        return new Decoded<>(put, result -> ReplicationAnswerCodec.put(put, result), true);
    }

    Decoded<PlainValues, GetResponse> get(GetRequest request, long deadlineNanos) {
        Operation<PlainValues> get = codec.decode(request, deadlineNanos);
        return Decoded.read(
                get, values -> ReplicationAnswerCodec.get(((Operation.Read) get).key(), values, request.getForm()));
    }

    Decoded<AppliedWrite, DeleteResponse> delete(DeleteRequest request, long deadlineNanos) {
        Operation<AppliedWrite> delete = codec.decode(request, deadlineNanos);
        return Decoded.write(delete, written -> ReplicationAnswerCodec.delete(delete.requestId(), written));
    }

    Decoded<AppliedWrite, UpdateResponse> update(UpdateRequest request, long deadlineNanos) {
        Operation<AppliedWrite> update = codec.decode(request, deadlineNanos);
        return Decoded.write(update, written -> ReplicationAnswerCodec.update(update.requestId(), written));
    }

    Decoded<KeyContent, ReadResponse> read(ReadRequest request, long deadlineNanos) {
        Operation<KeyContent> read = codec.decode(request, deadlineNanos);
        return Decoded.read(
                read, content -> ReplicationAnswerCodec.read(((Operation.ReadContent) read).read(), content));
    }

    private Decoded<?, ExpireResponse> expire(ExpireRequest request, long deadlineNanos) {
        return Decoded.write(codec.decode(request, deadlineNanos), ReplicationAnswerCodec::expire);
    }

    private Decoded<?, ScanResponse> scan(ScanRequest request, long deadlineNanos) {
        return Decoded.read(codec.decode(request, deadlineNanos), page -> ReplicationAnswerCodec.scan(page, request));
    }

    private Decoded<?, ExplainResponse> explain(ExplainRequest request, long deadlineNanos) {
        Operation<KeyExplanation> explain = codec.decode(request);
        return Decoded.read(
                explain, found -> ExplainCodec.encode(((Operation.Explain) explain).key(), found, request.getForm()));
    }

    private Decoded<?, ConvergeResponse> converge(ConvergeRequest request, long deadlineNanos) {
        return Decoded.read(ConvergenceCodec.decode(request), ConvergenceCodec::encode);
    }

    private Decoded<?, PullNowResponse> pullNow(PullNowRequest request, long deadlineNanos) {
        return Decoded.read(new AdminOperation.PullNow(request.getFar()), _ -> PullNowResponse.getDefaultInstance());
    }

    private Decoded<?, GetPullsResponse> getPulls(GetPullsRequest request, long deadlineNanos) {
        return Decoded.read(
                new AdminOperation.GetPulls(),
                peers -> ConvergenceCodec.encode(peers, rpcs.clock().monotonicNanos()));
    }

    private Decoded<?, GetRegionLagResponse> getRegionLag(GetRegionLagRequest request, long deadlineNanos) {
        return Decoded.read(new AdminOperation.GetRegionLag(), RegionLagCodec::encode);
    }
}
