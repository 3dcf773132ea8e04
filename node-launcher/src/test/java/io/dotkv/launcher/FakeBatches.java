package io.dotkv.launcher;

import com.google.protobuf.ByteString;
import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.CombineSetsRequest;
import io.dotkv.proto.replication.v1.CombineSetsResponse;
import io.dotkv.proto.replication.v1.DeleteManyRequest;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.DeleteResult;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.GetResult;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.PutResult;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceImplBase;
import io.dotkv.proto.replication.v1.SetValue;
import io.dotkv.replication.grpc.codec.BatchCodec;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.function.Consumer;

/** Serves batches through the single operations of a fake node. It runs them backwards, because they have no order. */
abstract class FakeBatches extends ReplicationServiceImplBase {
    volatile CombineSetsRequest lastCombination = CombineSetsRequest.getDefaultInstance();

    @Override
    public void getMany(GetManyRequest request, StreamObserver<GetManyResponse> answers) {
        GetManyResponse.Builder response = GetManyResponse.newBuilder();
        for (GetRequest one : request.getGetsList().reversed()) {
            GetResult.Builder result = response.addResultsBuilder(0);
            get(one, new Slot<GetResponse>(result::setGet, result::setFailure));
        }
        answers.onNext(response.build());
        answers.onCompleted();
    }

    @Override
    public void putMany(PutManyRequest request, StreamObserver<PutManyResponse> answers) {
        PutManyResponse.Builder response = PutManyResponse.newBuilder();
        for (PutRequest one : request.getPutsList().reversed()) {
            PutResult.Builder result = response.addResultsBuilder(0);
            put(one, new Slot<PutResponse>(result::setPut, result::setFailure));
        }
        answers.onNext(response.build());
        answers.onCompleted();
    }

    @Override
    public void deleteMany(DeleteManyRequest request, StreamObserver<DeleteManyResponse> answers) {
        DeleteManyResponse.Builder response = DeleteManyResponse.newBuilder();
        for (DeleteRequest one : request.getDeletesList().reversed()) {
            DeleteResult.Builder result = response.addResultsBuilder(0);
            delete(one, new Slot<DeleteResponse>(result::setDelete, result::setFailure));
        }
        answers.onNext(response.build());
        answers.onCompleted();
    }

    @Override
    public void combineSets(CombineSetsRequest request, StreamObserver<CombineSetsResponse> answers) {
        lastCombination = request;
        SetValue.Builder set = SetValue.newBuilder().addElements("a").addRawElements(ByteString.fromHex("ff"));
        answers.onNext(CombineSetsResponse.newBuilder().setSet(set).build());
        answers.onCompleted();
    }

    private record Slot<T>(Consumer<T> done, Consumer<Failure> failed) implements StreamObserver<T> {
        @Override
        public void onNext(T answer) {
            done.accept(answer);
        }

        @Override
        public void onError(Throwable failure) {
            Status status = Objects.requireNonNull(StatusProto.fromThrowable(failure));
            failed.accept(BatchCodec.failure(status));
        }

        @Override
        public void onCompleted() {}
    }
}
