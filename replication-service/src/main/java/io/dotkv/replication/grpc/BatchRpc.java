package io.dotkv.replication.grpc;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.proto.replication.v1.CombineSetsRequest;
import io.dotkv.proto.replication.v1.CombineSetsResponse;
import io.dotkv.proto.replication.v1.DeleteManyRequest;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.replication.grpc.codec.BatchCodec;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.ReplicationRequestCodec;
import java.util.function.BiConsumer;

/** One call for many keys. It runs the service's operations for single keys, all with the same deadline. */
record BatchRpc(ReplicationGrpcService service, ByteBudget.Share room, long deadlineNanos) {
    void getMany(GetManyRequest request, RpcAnswer<GetManyResponse> answer) {
        BiConsumer<GetRequest, RpcAnswer<GetResponse>> get =
                (one, slot) -> service.get(ReplicationRequestCodec.allowingParts(one), deadlineNanos, slot);
        try {
            BatchGets results = new BatchGets(request.getGetsCount(), BatchCodec.answerBytes(request), room);
            new BatchRun<>(request.getGetsList(), get, results, room, answer).start();
        } catch (FailureException refused) {
            answer.failed(refused.status());
        }
    }

    void putMany(PutManyRequest request, RpcAnswer<PutManyResponse> answer) {
        BiConsumer<PutRequest, RpcAnswer<PutResponse>> put = (one, slot) -> service.put(one, deadlineNanos, slot);
        try {
            BatchCodec.checkWrites("puts", request.getPutsCount());
            var results = BatchWrites.ofPuts(request.getPutsCount());
            new BatchRun<>(request.getPutsList(), put, results, room, answer).start();
        } catch (FailureException refused) {
            answer.failed(refused.status());
        }
    }

    void deleteMany(DeleteManyRequest request, RpcAnswer<DeleteManyResponse> answer) {
        BiConsumer<DeleteRequest, RpcAnswer<DeleteResponse>> delete =
                (one, slot) -> service.delete(one, deadlineNanos, slot);
        try {
            BatchCodec.checkWrites("deletes", request.getDeletesCount());
            var results = BatchWrites.ofDeletes(request.getDeletesCount());
            new BatchRun<>(request.getDeletesList(), delete, results, room, answer).start();
        } catch (FailureException refused) {
            answer.failed(refused.status());
        }
    }

    void combineSets(CombineSetsRequest request, RpcAnswer<CombineSetsResponse> answer) {
        BiConsumer<ReadRequest, RpcAnswer<ReadResponse>> read = (one, slot) -> service.read(one, deadlineNanos, slot);
        try {
            SetCombination results = new SetCombination(request, BatchCodec.answerBytes(request), room);
            new BatchRun<>(results.reads(), read, results, room, answer).start();
        } catch (FailureException refused) {
            answer.failed(refused.status());
        }
    }
}
