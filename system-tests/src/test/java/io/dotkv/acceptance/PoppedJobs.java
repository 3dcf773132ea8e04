package io.dotkv.acceptance;

import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Pushes jobs, and takes them with {@code BRPOP}. Some workers go without reading their reply. Every acknowledged job
 * has to reach a worker. The nodes need {@code --redis-redeliver}.
 */
final class PoppedJobs implements Workload {
    private static final String QUEUE = "popped jobs";

    private final Faults faults;
    private final AtomicLong numbers = new AtomicLong();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> runs = new ConcurrentHashMap<>();

    PoppedJobs(Faults faults) {
        this.faults = faults;
    }

    @Override
    public BooleanSupplier client(int number, Random random) {
        return new Client(random)::pushAndTake;
    }

    @Override
    public void check() {
        Client last = new Client(new Random(1));
        Calls.await(Calls.PATIENCE.multipliedBy(2), "every acknowledged job has reached a worker", () -> {
            boolean hasTaken = true;
            while (hasTaken) {
                hasTaken = last.onConnection(last::take);
            }
            return runs.keySet().containsAll(acknowledged);
        });
        last.disconnect();
        System.out.println("Of " + acknowledged.size() + " jobs, "
                + runs.values().stream().filter(count -> count > 1).count() + " have run more than once.");
    }

    private final class Client {
        private final Random random;
        private @Nullable RespClient connection;

        Client(Random random) {
            this.random = random;
        }

        boolean pushAndTake() {
            return onConnection(open -> {
                String job = Long.toString(numbers.incrementAndGet());
                if (!(open.call("LPUSH", QUEUE, job) instanceof Long)) {
                    return false;
                }
                acknowledged.add(job);
                if (random.nextInt(20) != 0) {
                    return take(open);
                }
                open.send("BRPOP", QUEUE, 0.1);
                disconnect();
                return true;
            });
        }

        boolean take(RespClient open) {
            if (open.call("BRPOP", QUEUE, 0.1) instanceof List<?> reply) {
                runs.merge((String) reply.getLast(), 1, Integer::sum);
                return true;
            }
            return false;
        }

        boolean onConnection(Predicate<RespClient> call) {
            try {
                connection =
                        connection != null ? connection : faults.anyNode(random).connectRedis();
                return call.test(connection);
            } catch (IOException | UncheckedIOException e) {
                disconnect();
                return false;
            }
        }

        void disconnect() {
            if (connection != null) {
                connection.close();
                connection = null;
            }
        }
    }
}
