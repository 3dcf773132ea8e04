package io.dotkv.replication.grpc;

import com.google.common.collect.Lists;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.transfer.v1.ListLibrariesResponse;
import io.dotkv.proto.transfer.v1.LoadLibraryRequest;
import io.dotkv.proto.transfer.v1.LoadLibraryResponse;
import io.dotkv.proto.transfer.v1.TransferServiceGrpc;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.LibraryLoader;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.RequestIds;
import io.dotkv.replication.grpc.codec.StatusTable;
import io.dotkv.wire.AlgebraCodec;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Offers the rpcs with which tools move keys and functions in bulk. Any thread. */
public final class TransferGrpcService implements BindableService {

    private final Rpcs rpcs;
    private final KeyTransferRpcs keys;
    private volatile @Nullable LibraryLoader libraries;

    public TransferGrpcService(Rpcs rpcs, RequestIds requestIds) {
        this.rpcs = rpcs;
        this.keys = new KeyTransferRpcs(requestIds);
    }

    /** From now on the node takes libraries. */
    public void serve(LibraryLoader loader) {
        libraries = loader;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(TransferServiceGrpc.getServiceDescriptor())
                .addMethod(TransferServiceGrpc.getReplaceKeysMethod(), rpcs.unary(keys::replace))
                .addMethod(TransferServiceGrpc.getReadKeysMethod(), rpcs.unary(keys::read))
                .addMethod(TransferServiceGrpc.getListLibrariesMethod(), rpcs.unary((_, deadline) -> list(deadline)))
                .addMethod(
                        TransferServiceGrpc.getLoadLibraryMethod(),
                        (call, headers) -> ServerCalls.<LoadLibraryRequest, LoadLibraryResponse>asyncUnaryCall(
                                        (request, out) -> load(rpcs.contextOf(call, headers), request, out))
                                .startCall(call, headers))
                .build();
    }

    private static Decoded<?, ListLibrariesResponse> list(long deadlineNanos) {
        return Decoded.read(new StrictOperation.ReadFunctions(Access.Role.READ, deadlineNanos), entry -> {
            try {
                return ListLibrariesResponse.newBuilder()
                        .addAllSources(Lists.transform(
                                FunctionCatalog.decode(entry.value()).libraries(),
                                library -> AlgebraCodec.encode(library.source())))
                        .build();
            } catch (MalformedException e) {
                throw new FailureException(
                        new Failure(Failure.Reason.UNKNOWN_TYPE, "The read was not answered: " + e.getMessage() + "."));
            }
        });
    }

    private void load(RequestContext caller, LoadLibraryRequest request, StreamObserver<LoadLibraryResponse> out) {
        LibraryLoader loader = libraries;
        if (loader == null) {
            out.onError(Status.UNIMPLEMENTED
                    .withDescription("functions need a node with the option --redis")
                    .asException());
            return;
        }
        // With a handler, an answer to a call that was cancelled is dropped.
        ((ServerCallStreamObserver<LoadLibraryResponse>) out).setOnCancelHandler(() -> {});
        var _ = loader.load(caller, AlgebraCodec.decode(request.getSource())).thenAccept(result -> {
            if (result instanceof Result.Failed<Boolean> failed) {
                out.onError(StatusProto.toStatusRuntimeException(StatusTable.ofWrite(failed, "")));
            } else {
                out.onNext(LoadLibraryResponse.getDefaultInstance());
                out.onCompleted();
            }
        });
    }
}
