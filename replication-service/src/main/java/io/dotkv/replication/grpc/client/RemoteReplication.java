package io.dotkv.replication.grpc.client;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.Update;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceStub;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.proto.replication.v1.UpdateResponse;
import io.dotkv.replication.api.ContentResult;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReadResult;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.ScanResult;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubResult;
import io.dotkv.replication.api.WriteResult;
import io.dotkv.replication.grpc.codec.ClientCodec;
import io.dotkv.replication.grpc.codec.ClientUpdateCodec;
import io.dotkv.replication.grpc.codec.ScrubCodec;
import io.dotkv.storage.api.Mutation;
import io.dotkv.wire.Rpc;
import io.dotkv.wire.UnaryReply;
import io.grpc.Channel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A client for the replication layer of another process. Closing the channel is up to whoever made it. */
public final class RemoteReplication implements Replication {
    private final ReplicationServiceStub stub;
    private final Clock clock;

    public RemoteReplication(Channel channel, Clock clock) {
        this.stub = ReplicationServiceGrpc.newStub(channel);
        this.clock = clock;
    }

    @Override
    public CompletionStage<WriteResult> write(Operation.Write write) {
        return switch (write.mutation()) {
            case Mutation.Typed<ContextToken>(Update update) -> update(write, update);
            case Mutation.Replace<ContextToken> replace -> replace(write);
        };
    }

    private CompletionStage<WriteResult> update(Operation.Write write, Update update) {
        if (update.isRenewal()) {
            return call(
                    write,
                    ReplicationServiceStub::expire,
                    ClientUpdateCodec.expireRequest(write, update),
                    response -> ClientCodec.update(UpdateResponse.newBuilder()
                            .addAllAcknowledgedBy(response.getAcknowledgedByList())
                            .build()),
                    error -> ClientCodec.failedWrite(write, error));
        }
        Optional<UpdateRequest> request = ClientUpdateCodec.updateRequest(write, update);
        if (request.isEmpty()) {
            Failure failure = new Failure(
                    Failure.Reason.INVALID_REQUEST,
                    "The update was not sent: its steps are not in the order in which the service does them.");
            return CompletableFuture.completedFuture(new WriteResult.NotApplied(failure, 0, write.requestId()));
        }
        return call(
                write,
                ReplicationServiceStub::update,
                request.get(),
                ClientCodec::update,
                error -> ClientCodec.failedWrite(write, error));
    }

    private CompletionStage<WriteResult> replace(Operation.Write write) {
        return write.mutation().payload().isPresent()
                ? call(
                        write,
                        ReplicationServiceStub::put,
                        ClientCodec.putRequest(write),
                        ClientCodec::put,
                        error -> ClientCodec.failedWrite(write, error))
                : call(
                        write,
                        ReplicationServiceStub::delete,
                        ClientCodec.deleteRequest(write),
                        ClientCodec::delete,
                        error -> ClientCodec.failedWrite(write, error));
    }

    @Override
    public CompletionStage<ReadResult> read(Operation.Read read) {
        return call(
                read,
                ReplicationServiceStub::get,
                ClientCodec.getRequest(read),
                ClientCodec::answered,
                error -> new ReadResult.Failed(ClientCodec.failure(error)));
    }

    @Override
    public CompletionStage<ContentResult> content(Operation.Read read) {
        return call(
                read,
                ReplicationServiceStub::read,
                ClientUpdateCodec.readRequest(read),
                ClientUpdateCodec::answered,
                error -> new ContentResult.Failed(ClientCodec.failure(error)));
    }

    @Override
    public CompletionStage<ScanResult> scan(Operation.Scan scan) {
        return call(
                scan,
                ReplicationServiceStub::scan,
                ClientCodec.scanRequest(scan),
                ClientCodec::scanned,
                error -> new ScanResult.Failed(ClientCodec.failure(error)));
    }

    @Override
    public CompletionStage<ScrubResult> scrub(ScrubJob job, ScrubListener listener) {
        RemoteScrub scrub = new RemoteScrub(listener);
        stub.scrub(ScrubCodec.encode(job), scrub);
        return scrub.result();
    }

    private <Q, M, R> CompletionStage<R> call(
            Operation operation,
            Rpc<ReplicationServiceStub, Q, M> rpc,
            Q request,
            UnaryReply.Decode<M, R> decode,
            UnaryReply.OnFailure<R> failed) {
        long leftNanos = operation.deadlineNanos() - clock.monotonicNanos();
        return new UnaryReply<>(decode, failed).send(stub, leftNanos, rpc, request);
    }
}
