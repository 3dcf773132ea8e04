package io.dotkv.demo;

import io.dotkv.cli.api.Connection;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.keys.AsyncKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A small, steady load: puts and gets in turn, at the default level. Each request goes to one node and to no other if
 * it fails, so a fault shows in the metrics of the nodes. A node with 8 unanswered requests loses its turn, so a
 * slow machine gets less load.
 *
 * <p>Threading: any thread. The load has one of its own.
 */
final class DemoLoad {
    private static final int PER_SECOND = 80;
    private static final int KEYS = 200;
    private static final int IN_FLIGHT_PER_NODE = 8;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Supplier<List<Endpoint>> running;
    private @Nullable Thread thread;

    /** @param running gives the nodes that take requests at present */
    DemoLoad(Supplier<List<Endpoint>> running) {
        this.running = running;
    }

    synchronized boolean isOn() {
        return thread != null;
    }

    synchronized void start() {
        if (thread == null) {
            thread = Thread.ofPlatform().daemon().name("demo-load").start(this::run);
        }
    }

    synchronized void stop() {
        if (thread != null) {
            thread.interrupt();
            thread = null;
        }
    }

    private void run() {
        Map<Endpoint, LoadedNode> clients = new HashMap<>();
        try {
            long dueNanos = System.nanoTime();
            for (long count = 0; !Thread.interrupted(); count++) {
                List<Endpoint> nodes = running.get();
                if (!nodes.isEmpty()) {
                    Endpoint node = nodes.get((int) (count / 2 % nodes.size()));
                    clients.computeIfAbsent(node, LoadedNode::new).send(count);
                }
                // What a stall has left out is not made up for.
                dueNanos = Math.max(dueNanos + PERIOD_NANOS, System.nanoTime());
                TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            }
        } catch (InterruptedException stopped) {
            // The thread ends, and needs to be uninterrupted to close its clients.
        } finally {
            clients.values().forEach(node -> node.client.close());
        }
    }

    private static final class LoadedNode {
        private final DotKv client;
        private final Semaphore room = new Semaphore(IN_FLIGHT_PER_NODE);

        LoadedNode(Endpoint node) {
            client = Connection.open(Connection.to(List.of(node), TIMEOUT, Credentials.NONE));
        }

        /** The nodes count the failures. A get reads the key that was written half a round before. */
        void send(long count) {
            if (room.tryAcquire()) {
                AsyncKeys<String, String> keys = client.keys().async();
                long turn = count / 2;
                CompletionStage<?> request = count % 2 == 0
                        ? keys.put("demo/" + turn % KEYS, "write " + turn)
                        : keys.get("demo/" + (turn + KEYS / 2) % KEYS);
                var _ = request.whenComplete((_, _) -> room.release());
            }
        }
    }
}
