package io.dotkv.replication.grpc;

import com.google.protobuf.MessageLite;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.ports.Scheduler;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCalls;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the pipelines of a node share.
 *
 * @param memory counts large operations until they are answered, so that further ones wait with their clients
 * @param room for the answers that their clients have not read
 * @param postponed for the requests of reads that wait for room
 * @param loop gives the event loop of the calling thread
 * @param timers lets reads without room wait
 * @param disconnect closes the connection of a call, which alone frees the answers that its transport holds
 */
public record Pipelines(
        Rpcs rpcs,
        ClientMemory memory,
        ByteBudget room,
        ByteBudget postponed,
        Supplier<Executor> loop,
        Scheduler timers,
        Consumer<ServerCall<?, ?>> disconnect) {

    public <Q extends MessageLite, R extends MessageLite> ServerCallHandler<Q, R> handler(
            PipelineProtocol<Q, R> protocol) {
        return (call, headers) -> ServerCalls.<Q, R>asyncBidiStreamingCall(out -> new PipelineSession<>(
                                this, protocol, rpcs.contextOf(call, headers), out, () -> disconnect.accept(call))
                        .begin())
                .startCall(call, headers);
    }
}
