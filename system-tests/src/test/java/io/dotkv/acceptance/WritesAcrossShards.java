package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.launcher.RespClient;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.assigned.StorageState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pipelines, scripts and transactions each add one member to several sets, which different shards write. All sets keep
 * an acknowledged member. With a home, the member of a script or transaction is in all sets or in none. The nodes need
 * {@code --metrics}, several shards, and the default number of partitions.
 */
final class WritesAcrossShards implements Workload {
    private static final Partitioning PARTITIONING = new Partitioning(256, PartitionRules.all(PartitionRule.SLOT));
    private static final int REPLICAS = 3;
    private static final int SETS = 4;
    private static final List<Form> FORMS = List.of(Form.values());

    /** After so many writes the clients go on to new sets, so that one reply can hold a set. */
    private static final int WRITES_OF_ROUND = 1_000;

    private static final String SCRIPT = "for _, key in ipairs(KEYS) do redis.call('sadd', key, ARGV[1]) end return 1";

    private final Faults faults;
    private final AtomicLong writes = new AtomicLong();

    /** The acknowledged members, by the keys of their round. */
    private final Map<List<String>, Set<String>> acknowledged = new ConcurrentHashMap<>();

    private enum Form {
        PIPELINE,
        SCRIPT,
        TRANSACTION
    }

    WritesAcrossShards(Faults faults) {
        this.faults = faults;
    }

    /** The partitions of the keys have different remainders, as those of different shards do. */
    private static List<String> keysOf(long round) {
        return IntStream.range(0, SETS)
                .mapToObj(set -> IntStream.iterate(0, number -> number + 1)
                        .mapToObj(number -> "across " + round + " " + number)
                        .filter(key -> partitionOf(key).number() % (3 * SETS) == set)
                        .findFirst()
                        .orElseThrow())
                .toList();
    }

    private static PartitionId partitionOf(String key) {
        return PARTITIONING.partitionOf(Key.of(key));
    }

    @Override
    public BooleanSupplier client(int number, Random random) {
        return new Client(random)::write;
    }

    @Override
    public void check() {
        for (RunningNode node : faults.nodes()) {
            int shards = shardsOf(node);
            assertThat(acknowledged.keySet())
                    .as("the keys of each write are on several of the %d shards of %s", shards, node.name())
                    .allMatch(keys -> keys.stream()
                                    .map(key -> StorageState.shardOf(partitionOf(key), shards))
                                    .distinct()
                                    .count()
                            > 1);
        }
        Map<String, Long> counts = acknowledged.values().stream()
                .flatMap(Set::stream)
                .collect(Collectors.groupingBy(member -> member.split(" ", 2)[0], Collectors.counting()));
        System.out.println("Acknowledged writes across shards: " + counts);
        assertThat(counts).hasSameSizeAs(FORMS);
        var _ = faults.nodes().getFirst().command("cluster", "converge", "--wait", "--timeout", "3m");
        acknowledged.forEach(this::checkSets);
    }

    private static int shardsOf(RunningNode node) {
        return (int) node.metrics()
                .lines()
                .filter(line -> line.startsWith("dotkv_storage_queued_tasks{"))
                .count();
    }

    private void checkSets(List<String> keys, Set<String> members) {
        Map<String, Integer> setsOfMember = new HashMap<>();
        try (RespClient client = faults.nodes().getFirst().connectRedis()) {
            for (String key : keys) {
                Calls.await(key + " is read", () -> {
                    if (!(client.call("SMEMBERS", key) instanceof List<?> found)) {
                        return false;
                    }
                    found.forEach(member -> setsOfMember.merge((String) member, 1, Integer::sum));
                    return true;
                });
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(members.stream().filter(member -> setsOfMember.getOrDefault(member, 0) != SETS))
                .as("the acknowledged members that one of %s lacks", keys)
                .isEmpty();
        if (faults.nodes().size() == REPLICAS) {
            assertThat(setsOfMember.entrySet().stream()
                            .filter(each ->
                                    each.getValue() != SETS && !each.getKey().startsWith(Form.PIPELINE.name())))
                    .as("the scripts and transactions that have reached only some of %s", keys)
                    .isEmpty();
        }
    }

    private static List<List<String>> requestsOf(Form form, List<String> keys, String member) {
        List<List<String>> additions =
                keys.stream().map(key -> List.of("SADD", key, member)).toList();
        return switch (form) {
            case PIPELINE -> additions;
            case SCRIPT -> List.of(joined(List.of("EVAL", SCRIPT, Integer.toString(SETS)), keys, List.of(member)));
            case TRANSACTION -> joined(List.of(List.of("MULTI")), additions, List.of(List.of("EXEC")));
        };
    }

    private static <T> List<T> joined(List<T> first, List<T> middle, List<T> last) {
        return Stream.of(first, middle, last).flatMap(List::stream).toList();
    }

    private final class Client {
        private final Random random;
        private final Map<RunningNode, RespClient> connections = new HashMap<>();

        Client(Random random) {
            this.random = random;
        }

        boolean write() {
            long write = writes.incrementAndGet();
            Form form = FORMS.get((int) (write % FORMS.size()));
            List<String> keys = keysOf(write / WRITES_OF_ROUND);
            String member = form + " " + write;
            Set<String> members = acknowledged.computeIfAbsent(keys, _ -> ConcurrentHashMap.newKeySet());
            return succeeds(faults.anyNode(random), requestsOf(form, keys, member)) && members.add(member);
        }

        /** Sends all requests at once, and tells whether none of them has failed. */
        private boolean succeeds(RunningNode node, List<List<String>> requests) {
            ByteArrayOutputStream frames = new ByteArrayOutputStream();
            requests.forEach(words -> frames.writeBytes(RespClient.frame(words.toArray())));
            RespClient connection = connections.remove(node);
            try {
                connection = connection != null ? connection : node.connectRedis();
                connection.write(frames.toByteArray());
                List<@Nullable Object> replies = new ArrayList<>();
                for (int left = requests.size(); left > 0; left--) {
                    replies.add(connection.read());
                }
                connections.put(node, connection);
                return isSuccess(replies);
            } catch (IOException | UncheckedIOException e) {
                if (connection != null) {
                    connection.close();
                }
                return false;
            }
        }

        private static boolean isSuccess(@Nullable Object reply) {
            return reply instanceof List<?> items
                    ? items.stream().allMatch(Client::isSuccess)
                    : reply instanceof Long || "OK".equals(reply) || "QUEUED".equals(reply);
        }
    }
}
