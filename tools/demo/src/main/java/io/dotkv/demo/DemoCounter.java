package io.dotkv.demo;

import io.dotkv.cli.api.Connection;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.demo.v1.CounterStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Draws numbers from a new key by a command, as {@code INCR} does. Each running node of one region has a client with
 * one request at a time, also a node that is cut off. So a second home would show as a number that is given twice.
 *
 * <p>Threading: any thread. The counter has one of its own.
 */
final class DemoCounter {
    private static final Duration PERIOD = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final String key = "demo/counter/" + System.currentTimeMillis();
    private final DrawnNumbers numbers = new DrawnNumbers();
    private final String region;
    private final Supplier<List<Endpoint>> running;

    private DemoCounter(String region, Supplier<List<Endpoint>> running) {
        this.region = region;
        this.running = running;
    }

    /** @param running gives the nodes of the region that take requests at present */
    static DemoCounter start(String region, Supplier<List<Endpoint>> running) {
        DemoCounter counter = new DemoCounter(region, running);
        Thread.ofPlatform().daemon().name("demo-counter").start(counter::run);
        return counter;
    }

    void stop() {
        numbers.stop(System.nanoTime());
    }

    CounterStatus status() {
        return numbers.status(System.nanoTime()).toBuilder()
                .setKey(key)
                .setRegion(region)
                .build();
    }

    private void run() {
        Map<Endpoint, DrawingClient> clients = new HashMap<>();
        try {
            while (numbers.isRunning()) {
                running.get()
                        .forEach(node -> clients.computeIfAbsent(node, DrawingClient::new)
                                .draw());
                Thread.sleep(PERIOD);
            }
        } catch (InterruptedException stopped) {
            // The thread ends, and needs to be uninterrupted to close its clients.
        } finally {
            stop();
            clients.values().forEach(each -> each.client.close());
        }
    }

    private final class DrawingClient {
        private final DotKv client;
        private final Semaphore turn = new Semaphore(1);

        DrawingClient(Endpoint node) {
            client = Connection.open(Connection.to(List.of(node), TIMEOUT, Credentials.NONE));
        }

        void draw() {
            if (turn.tryAcquire()) {
                var _ = client.collections().async().increment(key, 1).whenComplete((number, failure) -> {
                    if (failure == null) {
                        numbers.got(number, System.nanoTime());
                    } else {
                        numbers.gotNone();
                    }
                    turn.release();
                });
            }
        }
    }
}
