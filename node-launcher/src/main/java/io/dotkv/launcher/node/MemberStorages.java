package io.dotkv.launcher.node;

import io.dotkv.kernel.NodeId;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.telemetry.activity.HealthSurvey;
import io.dotkv.wire.UnaryReply;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks the storage of any member for its description.
 *
 * @param own the storage of this process, which is asked without the network
 */
record MemberStorages(NodeId self, Optional<Storage> own, LayerChannels channels) implements HealthSurvey.Storages {
    @Override
    public CompletionStage<DescribeResponse> describe(NodeId node, String address, long timeoutNanos) {
        if (node.equals(self) && own.isPresent()) {
            return own.get()
                    .call(new Requests.Describe())
                    .thenCompose(outcome -> outcome instanceof Outcome.Done(StorageDescription described)
                            ? CompletableFuture.completedFuture(StorageAnswerCodec.encode(described))
                            : CompletableFuture.failedFuture(Status.UNAVAILABLE.asException()));
        }
        return new UnaryReply<DescribeResponse, DescribeResponse>(described -> described, failure -> {
                    throw Status.fromThrowable(failure).asException();
                })
                .send(
                        StorageServiceGrpc.newStub(channels.replication(node, address)),
                        timeoutNanos,
                        StorageServiceGrpc.StorageServiceStub::describe,
                        DescribeRequest.getDefaultInstance());
    }
}
