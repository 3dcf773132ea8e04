package io.dotkv.bench;

import io.dotkv.client.internal.Channels;
import io.dotkv.client.call.Endpoint;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node without a database. One event-loop thread coordinates requests and acknowledges those of others. */
final class FloorNode implements AutoCloseable {
    private static final int JOURNAL_BUFFERS = 16;

    private final Channels channels = new Channels();
    private final @Nullable FloorJournal journal;
    private final Server server;

    /** @param journalFile a new file in which writes are synced before they are acknowledged */
    FloorNode(Endpoint listen, List<Endpoint> peers, int valueBytes, @Nullable Path journalFile) throws IOException {
        try {
            journal = journalFile == null ? null : new FloorJournal(journalFile, JOURNAL_BUFFERS, channels.loop());
        } catch (IOException e) {
            channels.close();
            throw e;
        }
        FloorReplica replica = new FloorReplica(journal);
        List<FloorPeer> others = peers.stream()
                .map(peer -> new FloorPeer(channels.to(peer), channels.loop()))
                .toList();
        server = channels.serve(NettyServerBuilder.forAddress(new InetSocketAddress(listen.host(), listen.port())))
                .maxInboundMessageSize(Channels.MAX_ANSWER_BYTES)
                .addService(new FloorCoordinator(others, replica, valueBytes))
                .addService(replica)
                .addService(new HealthStatusManager().getHealthService())
                .build();
    }

    void start() throws IOException {
        server.start();
    }

    void awaitEnd() throws InterruptedException {
        server.awaitTermination();
    }

    int port() {
        return server.getPort();
    }

    void stop() {
        server.shutdownNow();
    }

    @Override
    public void close() throws IOException {
        stop();
        channels.close();
        if (journal != null) {
            journal.close();
        }
    }
}
