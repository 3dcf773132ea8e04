package io.dotkv.redis.port;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.redis.session.Sessions;
import io.dotkv.redis.shard.LocalShard;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.security.NodeSecurity;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.server.connection.SidePort;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the connections of the Redis port share, and the list of them. Any thread. */
public final class RedisPort implements SidePort.Protocol {

    private final Sessions sessions;
    private final ClientApi api;
    private final NodeSecurity security;
    private final SpoolSpace spool;
    private final ByteBudget unsent = new ByteBudget(Long.MAX_VALUE);
    private final PortStatistics statistics = new PortStatistics();
    private final AtomicLong ids = new AtomicLong();
    private volatile @Nullable LocalShard openShard;

    /** Each set belongs to its loop. */
    private final Map<EventLoop, Set<ClientConnection>> open = new ConcurrentHashMap<>();

    /** @param spool takes unread replies that cannot stay in memory */
    public RedisPort(Sessions sessions, ClientApi api, NodeSecurity security, SpoolSpace spool) {
        this.sessions = sessions;
        this.api = api;
        this.security = security;
        this.spool = spool;
    }

    @Override
    public ChannelHandler serve(OpenConnection connection) {
        return new ClientConnection(this, connection, ids.incrementAndGet(), null);
    }

    /** The protocol of the shard port. Its connections share the logins, limits and figures of this one. */
    public SidePort.Protocol asShard(LocalShard shard) {
        openShard = shard;
        return connection -> new ClientConnection(this, connection, ids.incrementAndGet(), shard);
    }

    /** Empty unless the node has a shard port. */
    public Optional<LocalShard> shard() {
        return Optional.ofNullable(openShard);
    }

    public PortStatistics statistics() {
        return statistics;
    }

    /** Calls a function for each connection, on its loop; the values that are present, in no order. */
    public <T> CompletionStage<List<T>> survey(Function<ClientConnection, Optional<T>> question) {
        CompletableFuture<List<T>> all = CompletableFuture.completedFuture(List.of());
        for (Map.Entry<EventLoop, Set<ClientConnection>> ofLoop : open.entrySet()) {
            all = all.thenApplyAsync(
                    before -> Stream.concat(
                                    before.stream(),
                                    List.copyOf(ofLoop.getValue()).stream()
                                            .map(question)
                                            .flatMap(Optional::stream))
                            .toList(),
                    ofLoop.getKey());
        }
        return all;
    }

    /** Takes no more requests, and closes each connection when it has answered those that it has. */
    public CompletableFuture<Void> finish() {
        return survey(client -> Optional.of(client.finish()))
                .thenCompose(ends -> CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)))
                .toCompletableFuture();
    }

    /** Closes the connections that are left. */
    public CompletableFuture<?> abort() {
        return survey(client -> {
                    client.abort();
                    return Optional.empty();
                })
                .toCompletableFuture();
    }

    void add(EventLoop loop, ClientConnection client) {
        open.computeIfAbsent(loop, _ -> new HashSet<>()).add(client);
        statistics.opened();
        sessions.databases().countClients(1);
    }

    void remove(EventLoop loop, ClientConnection client) {
        Objects.requireNonNull(open.get(loop)).remove(client);
        statistics.closed();
        sessions.databases().countClients(-1);
    }

    Sessions sessions() {
        return sessions;
    }

    ClientApi api() {
        return api;
    }

    NodeSecurity security() {
        return security;
    }

    /** Counts the encoded replies and messages in memory that wait for their sockets. */
    ByteBudget unsent() {
        return unsent;
    }

    SpoolSpace spool() {
        return spool;
    }
}
