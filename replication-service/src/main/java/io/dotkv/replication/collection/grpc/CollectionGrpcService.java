package io.dotkv.replication.collection.grpc;

import com.google.protobuf.Message;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.commands.Slot;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.RequestIds;
import io.grpc.BindableService;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Offers sets, hashes, sorted sets, lists and streams over gRPC.
 *
 * @param keyspace the present settings of the databases
 */
public record CollectionGrpcService(Rpcs rpcs, RequestIds requestIds, Supplier<KeyspaceSettings> keyspace)
        implements BindableService {

    @Override
    public ServerServiceDefinition bindService() {
        CollectionWrites writes =
                new CollectionWrites(Slot.maxSetBytes(rpcs.settings().maxValueBytes()), rpcs.clock());
        return ServerServiceDefinition.builder(CollectionServiceGrpc.getServiceDescriptor())
                .addMethod(CollectionServiceGrpc.getAddMethod(), unary(writes::add))
                .addMethod(CollectionServiceGrpc.getRemoveMethod(), unary(writes::remove))
                .addMethod(CollectionServiceGrpc.getIncrementMethod(), unary(writes::increment))
                .addMethod(CollectionServiceGrpc.getPopMethod(), unary(writes::pop))
                .addMethod(CollectionServiceGrpc.getExpireMethod(), unary(writes::expire))
                .addMethod(
                        CollectionServiceGrpc.getDeleteMethod(),
                        unary((_, request) -> CollectionWrites.delete(request)))
                .addMethod(CollectionServiceGrpc.getGetMethod(), unary(CollectionReads::get))
                .addMethod(CollectionServiceGrpc.getRankMethod(), unary(CollectionReads::rank))
                .addMethod(CollectionServiceGrpc.getScanMethod(), unary(CollectionReads::scan))
                .addMethod(
                        CollectionServiceGrpc.getDescribeMethod(),
                        unary((describe, request) -> CollectionReads.describe(describe, request, keyspace)))
                .addMethod(CollectionServiceGrpc.getExpireFieldsMethod(), unary(writes::expireFields))
                .addMethod(CollectionServiceGrpc.getAppendEntryMethod(), unary(StreamRpcs::append))
                .addMethod(CollectionServiceGrpc.getTrimEntriesMethod(), unary(StreamRpcs::trim))
                .addMethod(
                        CollectionServiceGrpc.getListStreamGroupsMethod(),
                        unary((_, request) -> StreamRpcs.groups(request)))
                .addMethod(CollectionServiceGrpc.getReadRecordsMethod(), unary(RecordRpcs::read))
                .addMethod(CollectionServiceGrpc.getLoadRecordsMethod(), unary(RecordRpcs::load))
                .build();
    }

    private <Q extends Message, T> ServerCallHandler<Q, T> unary(
            BiFunction<Q, CollectionRequest, Decoded<?, T>> decode) {
        return rpcs.unary((message, deadlineNanos) ->
                decode.apply(message, new CollectionRequest(message, requestIds, deadlineNanos)));
    }
}
