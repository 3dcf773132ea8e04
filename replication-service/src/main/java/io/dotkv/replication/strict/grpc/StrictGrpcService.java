package io.dotkv.replication.strict.grpc;

import io.dotkv.kernel.Bytes;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.BatchResponse;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.DeleteResponse;
import io.dotkv.proto.strict.v1.Entry;
import io.dotkv.proto.strict.v1.ExpireRequest;
import io.dotkv.proto.strict.v1.ExpireResponse;
import io.dotkv.proto.strict.v1.GetRequest;
import io.dotkv.proto.strict.v1.GetResponse;
import io.dotkv.proto.strict.v1.IncrementRequest;
import io.dotkv.proto.strict.v1.IncrementResponse;
import io.dotkv.proto.strict.v1.NextRequest;
import io.dotkv.proto.strict.v1.NextResponse;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.PutResponse;
import io.dotkv.proto.strict.v1.ScanRequest;
import io.dotkv.proto.strict.v1.ScanResponse;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.Pipelines;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;

/** Offers strict keys and sequences over gRPC. */
public record StrictGrpcService(Pipelines pipelines) implements BindableService {

    private static final int MAX_NUMBERS = 1_000_000;
    private static final int DEFAULT_GROUPS = 256;
    private static final int MAX_GROUPS = 1_000;

    @Override
    public ServerServiceDefinition bindService() {
        Rpcs rpcs = pipelines.rpcs();
        return ServerServiceDefinition.builder(StrictServiceGrpc.getServiceDescriptor())
                .addMethod(StrictServiceGrpc.getGetMethod(), rpcs.unary(this::get))
                .addMethod(StrictServiceGrpc.getPutMethod(), rpcs.unary(this::put))
                .addMethod(StrictServiceGrpc.getDeleteMethod(), rpcs.unary(this::delete))
                .addMethod(StrictServiceGrpc.getIncrementMethod(), rpcs.unary(this::increment))
                .addMethod(StrictServiceGrpc.getExpireMethod(), rpcs.unary(this::expire))
                .addMethod(StrictServiceGrpc.getBatchMethod(), rpcs.unary(this::batch))
                .addMethod(StrictServiceGrpc.getNextMethod(), rpcs.unary(this::next))
                .addMethod(StrictServiceGrpc.getScanMethod(), rpcs.unary(this::scan))
                .addMethod(StrictServiceGrpc.getPipelineMethod(), pipelines.handler(new StrictPipeline(this)))
                .build();
    }

    Decoded<?, GetResponse> get(GetRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The strict read");
        return Decoded.read(
                check.passed(new StrictOperation.Get(check.name("key", request.getKey()), deadlineNanos)),
                entry -> GetResponse.newBuilder()
                        .setEntry(TransactionCodec.entry(entry))
                        .build());
    }

    /** Only a request with a condition is shown the value, so that one without needs no role to read. */
    Decoded<?, PutResponse> put(PutRequest request, long deadlineNanos) {
        return Decoded.write(
                codec().add(request).operation(request.hasOnlyIf(), request.getRequestId(), deadlineNanos), verdict -> {
                    PutResponse.Builder response = PutResponse.newBuilder()
                            .setResult(TransactionCodec.result(verdict))
                            .setVersion(verdict.version());
                    TransactionCodec.current(verdict).forEach(response::setCurrent);
                    return response.build();
                });
    }

    Decoded<?, DeleteResponse> delete(DeleteRequest request, long deadlineNanos) {
        return Decoded.write(
                codec().add(request).operation(request.hasOnlyIf(), request.getRequestId(), deadlineNanos), verdict -> {
                    DeleteResponse.Builder response = DeleteResponse.newBuilder()
                            .setResult(TransactionCodec.result(verdict))
                            .setVersion(verdict.version());
                    TransactionCodec.current(verdict).forEach(response::setCurrent);
                    return response.build();
                });
    }

    Decoded<?, IncrementResponse> increment(IncrementRequest request, long deadlineNanos) {
        return Decoded.write(codec().add(request).operation(true, request.getRequestId(), deadlineNanos), verdict -> {
            IncrementResponse.Builder response = IncrementResponse.newBuilder()
                    .setResult(TransactionCodec.result(verdict))
                    .setVersion(verdict.version());
            TransactionCodec.current(verdict).forEach(response::setCurrent);
            verdict.numbers().forEach(response::setNumber);
            return response.build();
        });
    }

    private Decoded<?, ExpireResponse> expire(ExpireRequest request, long deadlineNanos) {
        return Decoded.write(codec().add(request).operation(true, request.getRequestId(), deadlineNanos), verdict -> {
            ExpireResponse.Builder response = ExpireResponse.newBuilder()
                    .setResult(TransactionCodec.result(verdict))
                    .setVersion(verdict.version());
            TransactionCodec.current(verdict).forEach(response::setCurrent);
            return response.build();
        });
    }

    Decoded<?, BatchResponse> batch(BatchRequest request, long deadlineNanos) {
        return Decoded.write(
                codec().add(request).operation(true, request.getRequestId(), deadlineNanos),
                verdict -> BatchResponse.newBuilder()
                        .setResult(TransactionCodec.result(verdict))
                        .setVersion(verdict.version())
                        .addAllNumbers(verdict.numbers())
                        .addAllCurrent(TransactionCodec.current(verdict))
                        .build());
    }

    private Decoded<?, NextResponse> next(NextRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The request for numbers");
        Bytes name = check.name("name", request.getName());
        int count = Math.max(1, check.atMost("count", request.getCount(), MAX_NUMBERS));
        int cache = check.atMost("cache", request.getCache(), MAX_NUMBERS);
        if (request.getAfter() < 0) {
            check.wrong("after", "is above all numbers of a sequence");
        }
        return Decoded.read(
                check.passed(new StrictOperation.Next(name, count, cache, request.getAfter(), deadlineNanos)),
                block -> NextResponse.newBuilder()
                        .setFirst(block.first())
                        .setLast(block.last())
                        .build());
    }

    private Decoded<?, ScanResponse> scan(ScanRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The scan of strict keys");
        Bytes prefix = check.value("prefix", request.getPrefixBytes(), KeySpace.MAX_KEY_BYTES);
        int groups = check.atMost("page_size", request.getPageSize(), MAX_GROUPS);
        var scan = new StrictOperation.ScanGroups(
                prefix, request.getPageToken(), groups == 0 ? DEFAULT_GROUPS : groups, deadlineNanos);
        return Decoded.read(check.passed(scan), page -> {
            ScanResponse.Builder response =
                    ScanResponse.newBuilder().setNextPageToken(page.next().orElse(""));
            page.entries().forEach((key, value) -> {
                Entry entry = TransactionCodec.entry(key, value);
                response.addEntries(
                        request.getKeysOnly()
                                ? entry.toBuilder().clearValueForm().build()
                                : entry);
            });
            return response.build();
        });
    }

    private TransactionCodec codec() {
        return new TransactionCodec(Math.min(pipelines.rpcs().settings().maxValueBytes(), Group.MAX_BYTES));
    }
}
