package io.dotkv.server;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.proto.transfer.v1.TransferServiceGrpc;
import io.dotkv.server.connection.PeerCalls;
import io.dotkv.server.connection.ReflectingClients;
import io.dotkv.server.pause.HeldCalls;
import io.dotkv.wire.identity.IdentityCheck;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides the order of all interceptors of a server. A call passes them from the top down:
 *
 * <ol>
 *   <li>compression of the answer;
 *   <li>{@link ParsedRequests}: what follows sees messages, and no answer passes without room;
 *   <li>the {@link Guard}: nothing that follows works for a caller that is denied;
 *   <li>for clients {@link HeldCalls} and {@link ReflectingClients}, for nodes {@link PeerCalls};
 *   <li>the {@link IdentityCheck};
 *   <li>for nodes tracing; the client API has wrappers of its own;
 *   <li>those of the service alone;
 *   <li>for clients {@link LargeAnswers}.
 * </ol>
 */
public final class CallChain {
    private static final Set<String> FOR_CLIENTS = Set.of(
            ReplicationServiceGrpc.SERVICE_NAME,
            CollectionServiceGrpc.SERVICE_NAME,
            StrictServiceGrpc.SERVICE_NAME,
            LockServiceGrpc.SERVICE_NAME,
            BackupServiceGrpc.SERVICE_NAME,
            TransferServiceGrpc.SERVICE_NAME,
            FeedServiceGrpc.SERVICE_NAME);

    private final WireCompression compression;
    private final ParsedRequests parsed;
    private final Guard guard;
    private final HeldCalls held;
    private final LargeAnswers answers;
    private final ReflectingClients reflecting = new ReflectingClients();
    private final CallObservers observers;

    CallChain(
            ServerSettings settings,
            Guard guard,
            HeldCalls held,
            CallObservers observers,
            ByteBudget unsent,
            MemoryAccount replies) {
        this.answers = new LargeAnswers(replies, settings.callNanos());
        this.compression = settings.compression();
        this.parsed = new ParsedRequests(unsent, guard);
        this.guard = guard;
        this.held = held;
        this.observers = observers;
    }

    /** Whether the calls of a service are those of clients. Each of them is an operation of the client API. */
    public static boolean isForClients(@Nullable String service) {
        return service != null && FOR_CLIENTS.contains(service);
    }

    ServerServiceDefinition of(LayerService layer) {
        String name = layer.name();
        boolean isForClients = isForClients(name);
        List<ServerInterceptor> chain = new ArrayList<>();
        chain.addAll(isForClients ? List.of(held, reflecting) : List.of(new PeerCalls()));
        chain.add(new IdentityCheck(layer.self()));
        // Reading a trace would add spans to it.
        if (!isForClients && !name.equals(NodeServiceGrpc.SERVICE_NAME)) {
            chain.addAll(observers.tracing());
        }

        chain.addAll(innermost(layer));
        return guarded(layer.service(), chain);
    }

    /** For calls that are made inside the process. They pass only the guard, and the last two steps. */
    ServerServiceDefinition inProcess(LayerService layer) {
        return guard.guard(ServerInterceptors.interceptForward(layer.service(), innermost(layer)));
    }

    private List<ServerInterceptor> innermost(LayerService layer) {
        List<ServerInterceptor> chain = new ArrayList<>(layer.own());
        if (isForClients(layer.name())) {
            chain.add(answers);
        }
        return chain;
    }

    /** For a service that belongs to no layer, such as health. */
    ServerServiceDefinition of(BindableService service) {
        return guarded(service, List.of(reflecting));
    }

    private ServerServiceDefinition guarded(BindableService service, List<ServerInterceptor> chain) {
        return ServerInterceptors.intercept(
                parsed.of(guard.guard(ServerInterceptors.interceptForward(service, chain))), compression.ofAnswers());
    }
}
