package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Clients of all nodes draw numbers in a script, and race for locks of database 0 that are never released. No number
 * and no lock may go to two clients.
 */
final class DrawnTickets implements Workload {

    private static final String DRAW = "return redis.call('incr', KEYS[1])";
    private static final String LOCK =
            "if redis.call('exists', KEYS[1]) == 0 then return redis.call('set', KEYS[1], 1) end";

    private final Faults faults;
    private final Queue<Long> numbers = new ConcurrentLinkedQueue<>();
    private final Queue<Long> locks = new ConcurrentLinkedQueue<>();

    /** The clients turn to the next lock when one has lost, so each lock is tried at least twice. */
    private final AtomicLong contested = new AtomicLong();

    DrawnTickets(Faults faults) {
        this.faults = faults;
    }

    @Override
    public BooleanSupplier client(int number, Random random) {
        Map<RunningNode, RespClient> connections = new HashMap<>();
        return () -> {
            RunningNode node = faults.anyNode(random);
            RespClient connection = connections.remove(node);
            try {
                connection = connection != null ? connection : node.connectRedis();
                boolean isDone = random.nextBoolean() ? draw(connection) : race(connection, random.nextBoolean());
                connections.put(node, connection);
                return isDone;
            } catch (IOException | UncheckedIOException e) {
                if (connection != null) {
                    connection.close();
                }
                return false;
            }
        };
    }

    private boolean draw(RespClient connection) throws IOException {
        return connection.call("EVAL", DRAW, "1", "ticket") instanceof Long number && numbers.add(number);
    }

    private boolean race(RespClient connection, boolean isByScript) throws IOException {
        long lock = contested.get();
        String key = "ticket lock " + lock;
        Object reply = isByScript ? connection.call("EVAL", LOCK, "1", key) : connection.call("SET", key, "1", "NX");
        if (reply == null) {
            contested.compareAndSet(lock, lock + 1);
        }
        return reply == null || (reply.equals("OK") && locks.add(lock));
    }

    @Override
    public void check() {
        assertThat(numbers).as("the numbers that were drawn").isNotEmpty().doesNotHaveDuplicates();
        assertThat(locks).as("the locks that were won").isNotEmpty().doesNotHaveDuplicates();
    }
}
