package io.dotkv.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.Scored;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * What one remove, add, test and size cost in a collection of 10 elements and in a large one, on three nodes: the
 * median time at the client, and the mean bytes between client and node and between nodes. The bytes include what the
 * nodes send meanwhile by themselves, such as probes and pulls.
 *
 * <p>Blocks of calls on small and large collections alternate. A block has one call for each of many small collections,
 * or as many on random elements of the large one. The additions put back what the removals took. Run by hand;
 * properties: dotkv.elements (1,000,000), dotkv.rounds (20), and dotkv.options for the nodes, separated by commas.
 */
class CollectionSizeBenchmark {

    private static final int LARGE = Integer.getInteger("dotkv.elements", 1_000_000);
    private static final int ROUNDS = Integer.getInteger("dotkv.rounds", 20);
    private static final int WARM_ROUNDS = Math.max(1, ROUNDS / 4);
    private static final int SMALL = 10;
    private static final int BLOCK = 50;
    private static final int FILLED_AT_ONCE = 1_000;

    /** For the replica that an answer has not waited for. */
    private static final Duration SETTLE = Duration.ofMillis(20);

    private final SplittableRandom random = new SplittableRandom(1);

    private record Target(String key, String member, int size) {}

    /** Each call says whether it got the answer that it expects. */
    private record Subject(String name, BiConsumer<String, List<String>> fill, Map<String, Predicate<Target>> calls) {}

    private static final class Cost {
        private final List<Long> nanos = new ArrayList<>();
        private long clientBytes;
        private long peerBytes;

        double micros() {
            return nanos.stream().sorted().toList().get(nanos.size() / 2) / 1e3;
        }

        double bytes() {
            return (double) (clientBytes + peerBytes) / nanos.size();
        }

        String cells() {
            return String.format(
                    Locale.ROOT, "%.0f µs, %d + %d B", micros(), clientBytes / nanos.size(), peerBytes / nanos.size());
        }
    }

    @Test
    void smallAgainstLarge() throws InterruptedException {
        String[] options =
                System.getProperty("dotkv.options", "--engine=memory").split(",", -1);
        try (TestCluster cluster =
                TestCluster.builder().nodes(3).options(options).start()) {
            CollectionKeys<String, String> all =
                    cluster.client().withTimeout(Duration.ofMinutes(2)).collections();
            System.out.printf(
                    Locale.ROOT,
                    "| call | %d elements: time, bytes of client + nodes | %,d elements | time ratio | bytes ratio |%n",
                    SMALL,
                    LARGE);
            System.out.println("| --- | --- | --- | --- | --- |");
            for (Subject subject : List.of(sets(all), hashes(all), sortedSets(all))) {
                fill(subject, subject.name, LARGE);
                IntStream.range(0, BLOCK).forEach(index -> fill(subject, subject.name + index, SMALL));
                assertThat(cluster.client()
                                .admin()
                                .cluster()
                                .converge(Duration.ofMinutes(10))
                                .isConverged())
                        .isTrue();
                compare(cluster, subject);
            }
        }
    }

    private void compare(TestCluster cluster, Subject subject) throws InterruptedException {
        Map<String, List<Cost>> costs = new LinkedHashMap<>();
        for (int round = -WARM_ROUNDS; round < ROUNDS; round++) {
            if (round == 0) {
                costs.clear();
            }
            List<List<Target>> blocks = List.of(
                    IntStream.range(0, BLOCK)
                            .mapToObj(index -> new Target(subject.name + index, member(random.nextInt(SMALL)), SMALL))
                            .toList(),
                    random.ints(0, LARGE)
                            .distinct()
                            .limit(BLOCK)
                            .mapToObj(index -> new Target(subject.name, member(index), LARGE))
                            .toList());
            for (String call : List.of("test", "size", "remove", "add")) {
                List<Cost> both = costs.computeIfAbsent(call, _ -> List.of(new Cost(), new Cost()));
                for (int side : List.of(round & 1, ~round & 1)) {
                    measure(cluster, Objects.requireNonNull(subject.calls.get(call)), blocks.get(side), both.get(side));
                }
            }
        }
        costs.forEach((call, both) -> {
            Cost small = both.getFirst();
            Cost large = both.getLast();
            System.out.printf(
                    Locale.ROOT,
                    "| %s %s | %s | %s | %.2f | %.2f |%n",
                    subject.name,
                    call,
                    small.cells(),
                    large.cells(),
                    large.micros() / small.micros(),
                    large.bytes() / small.bytes());
        });
    }

    private static void measure(TestCluster cluster, Predicate<Target> call, List<Target> block, Cost cost)
            throws InterruptedException {
        cost.clientBytes -= sum(cluster, TestNode::clientBytes);
        cost.peerBytes -= sum(cluster, TestNode::peerBytes);
        for (Target target : block) {
            long start = System.nanoTime();
            boolean isRight = call.test(target);
            cost.nanos.add(System.nanoTime() - start);
            assertThat(isRight).as("the answer for %s", target).isTrue();
        }
        Thread.sleep(SETTLE);
        cost.clientBytes += sum(cluster, TestNode::clientBytes);
        cost.peerBytes += sum(cluster, TestNode::peerBytes);
    }

    private static long sum(TestCluster cluster, ToLongFunction<TestNode> bytes) {
        return cluster.nodes().stream().mapToLong(bytes).sum();
    }

    private static void fill(Subject subject, String key, int size) {
        for (int first = 0; first < size; first += FILLED_AT_ONCE) {
            subject.fill.accept(
                    key,
                    IntStream.range(first, Math.min(size, first + FILLED_AT_ONCE))
                            .mapToObj(CollectionSizeBenchmark::member)
                            .toList());
        }
    }

    private static String member(int index) {
        return String.format(Locale.ROOT, "member%010d", index);
    }

    private static Subject sets(CollectionKeys<String, String> all) {
        return new Subject(
                "set",
                (key, members) -> all.set(key).addAll(members),
                Map.of(
                        "test", at -> all.set(at.key).contains(at.member),
                        "size", at -> all.set(at.key).size() == at.size,
                        "remove", at -> all.set(at.key).remove(at.member),
                        "add", at -> all.set(at.key).add(at.member)));
    }

    private static Subject hashes(CollectionKeys<String, String> all) {
        return new Subject(
                "hash",
                (key, members) -> all.hash(key)
                        .putAll(members.stream().collect(Collectors.toMap(field -> field, field -> field))),
                Map.of(
                        "test", at -> all.hash(at.key).get(at.member).isPresent(),
                        "size", at -> all.hash(at.key).size() == at.size,
                        "remove", at -> all.hash(at.key).remove(at.member),
                        "add", at -> all.hash(at.key).put(at.member, at.member)));
    }

    private static Subject sortedSets(CollectionKeys<String, String> all) {
        return new Subject(
                "sorted set",
                (key, members) -> all.sortedSet(key)
                        .addAll(members.stream()
                                .map(member -> new Scored<>(member, member.hashCode()))
                                .toList()),
                Map.of(
                        "test", at -> all.sortedSet(at.key).score(at.member).isPresent(),
                        "size", at -> all.sortedSet(at.key).size() == at.size,
                        "remove", at -> all.sortedSet(at.key).remove(at.member),
                        "add", at -> all.sortedSet(at.key).add(at.member, at.member.hashCode())));
    }
}
