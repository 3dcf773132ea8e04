package io.dotkv.replication.grpc;

import com.google.protobuf.MessageLite;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.MemoryAccount;
import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCalls;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What the pipelines of a node share.
 *
 * @param requests counts large operations until they are answered, so that further ones wait with their clients
 * @param room for the answers that their clients have not read
 * @param loop gives the event loop of the calling thread
 */
public record Pipelines(Rpcs rpcs, MemoryAccount requests, ByteBudget room, Supplier<Executor> loop) {

    public <Q extends MessageLite, R extends MessageLite> ServerCallHandler<Q, R> handler(
            PipelineProtocol<Q, R> protocol) {
        return (call, headers) -> ServerCalls.<Q, R>asyncBidiStreamingCall(
                        out -> new PipelineSession<>(this, protocol, rpcs.contextOf(call, headers), out).begin())
                .startCall(call, headers);
    }
}
