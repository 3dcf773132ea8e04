package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.grpc.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What all views of a client share: the connections and their one I/O thread, the nodes, and the room for calls.
 *
 * <p>Threading: any thread. Calls start on the I/O thread, so their state needs no locks, and they inherit nothing of
 * the gRPC context of the user's thread.
 */
final class Transport {
    private final Channels channels;
    private final EventLoop loop;
    private final Nodes nodes;
    private final Pipelines pipelines;
    private final Admission admission;
    private final Set<Runnable> closing = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final Executor executor = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "dotkv-listener");
        thread.setDaemon(true);
        return thread;
    });

    Transport(ClientSettings settings) {
        try {
            channels = new Channels(ChannelSecurity.of(settings.credentials()), settings.discovery());
        } catch (IOException unusable) {
            throw new UncheckedIOException(unusable.getMessage(), unusable);
        }
        loop = channels.loop();
        nodes = settings.discovery() ? new Discovery(settings.endpoints(), channels) : key -> settings.endpoints();
        pipelines = new Pipelines(this::channel, loop, settings.pipelining());
        admission = new Admission(settings.maxInFlight(), settings.maxPendingBytes(), loop);
        TransportWarmUp.connectIfFirst(() -> channels.to(settings.endpoints().get(0)));
        loop.execute(nodes::start);
    }

    <T> CompletableFuture<T> submit(RunningCall<T> call) {
        return admission.submit(call);
    }

    /** Runs a task on the I/O thread: at once if this is it. */
    void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    Channel channel(Endpoint endpoint) {
        return nodes.addressed(endpoint, channels.to(endpoint));
    }

    Nodes nodes() {
        return nodes;
    }

    Pipelines pipelines() {
        return pipelines;
    }

    ScheduledExecutorService loop() {
        return loop;
    }

    Executor executor() {
        return executor;
    }

    Runnable onClose(Runnable action) {
        closing.add(action);
        if (isClosed.get()) {
            action.run();
        }
        return () -> closing.remove(action);
    }

    void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        if (loop.inEventLoop()) {
            executor.execute(this::shutDown);
        } else {
            shutDown();
        }
    }

    private void shutDown() {
        try {
            List.copyOf(closing).forEach(Runnable::run);
        } finally {
            loop.submit(() -> {
                        nodes.stop();
                        admission.close();
                    })
                    .awaitUninterruptibly();
            channels.close();
        }
    }
}
