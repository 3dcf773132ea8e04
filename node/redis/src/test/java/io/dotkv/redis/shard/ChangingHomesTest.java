package io.dotkv.redis.shard;

import static io.dotkv.redis.shard.SimulatedShards.KEYS;
import static io.dotkv.redis.shard.SimulatedShards.NODES;
import static io.dotkv.redis.shard.SimulatedShards.third;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.shard.SimulatedShards.Tampering;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** The rules of the shard port under random changes of homes. Each check also finds a fault that is planted for it. */
final class ChangingHomesTest {

    private static final int SEEDS = 6;

    @Test
    void redirectsEndAndNameOnlyNodesThatRespond() {
        assertThat(violations(Tampering.NONE, ChangingHomesTest::followRedirects))
                .isEmpty();
    }

    @Test
    void aScanOfAllPrimariesMissesNoKey() {
        assertThat(violations(Tampering.NONE, ChangingHomesTest::scanAll)).isEmpty();
    }

    @Test
    void aPlantedTrustInSilentNodesIsFound() {
        assertThat(violations(new Tampering(offer -> offer, true), ChangingHomesTest::followRedirects))
                .anyMatch(each -> each.contains("silent"));
    }

    @Test
    void aPlantedRedirectToANodeThatIsNoHomeIsFound() {
        Tampering fault = new Tampering(
                offer -> new ShardOffer(offer.node(), offer.address(), SlotSet.ALL, offer.listed(), offer.isScanned()),
                false);
        assertThat(violations(fault, ChangingHomesTest::followRedirects)).anyMatch(each -> each.contains("loop"));
    }

    @Test
    void aPlantedIgnoranceOfScansAtOtherNodesIsFound() {
        Tampering fault = new Tampering(
                offer -> new ShardOffer(offer.node(), offer.address(), offer.homes(), offer.listed(), false), false);
        assertThat(violations(fault, ChangingHomesTest::scanAll)).anyMatch(each -> each.contains("missed"));
    }

    private static List<String> violations(
            Tampering tampering, BiFunction<SimulatedShards, RandomSource, Optional<String>> check) {
        List<String> all = new ArrayList<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            try (SimulatedShards shards = new SimulatedShards(tampering)) {
                String prefix = "seed " + seed + ": ";
                check.apply(shards, new SeededRandom(seed)).ifPresent(what -> all.add(prefix + what));
            }
        }
        return all;
    }

    /** Slots end up with no home, one or several. The nodes hear of that at different times. */
    private static void disturb(SimulatedShards shards, RandomSource random) {
        int node = random.nextInt(3);
        switch (random.nextInt(5)) {
            case 0 -> shards.homes[node] = SlotSet.NONE;
            case 1 -> shards.homes[node] = third(random.nextInt(3));
            case 2 -> {
                shards.stop(node);
                shards.start(node);
            }
            default -> shards.rotate();
        }
        NODES.forEach(each -> shards.deafen(each, Duration.ofMillis(random.nextInt(1_000))));
    }

    private static Optional<String> followRedirects(SimulatedShards shards, RandomSource random) {
        for (int step = 0; step < 120; step++) {
            if (step % 6 == 0) {
                disturb(shards, random);
            }
            shards.redis.pass(Duration.ofMillis(250));
            shards.silent.clear();
            if (random.nextInt(4) == 0) {
                shards.silent.add(random.nextInt(3));
            }
            Optional<String> violation = follow(shards, random.nextInt(3), KEYS.get(random.nextInt(KEYS.size())));
            if (violation.isPresent()) {
                return violation;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> follow(SimulatedShards shards, int first, String key) {
        Set<Integer> visited = new TreeSet<>();
        int node = first;
        while (visited.add(node)) {
            String reply = shards.client(node).call("GET " + key);
            if (!reply.startsWith("-MOVED")) {
                return reply.equals("v") ? Optional.empty() : Optional.of(reply);
            }
            node = Integer.parseInt(reply.substring(reply.indexOf(':') + 1)) - 1;
            if (shards.silent.contains(node)) {
                return Optional.of("a redirect to the silent node " + node);
            }
        }
        return Optional.of("a loop among " + visited);
    }

    private static Optional<String> scanAll(SimulatedShards shards, RandomSource random) {
        List<String> missed = new ArrayList<>(KEYS);
        for (int node : shards.primaries(random.nextInt(3))) {
            missed.removeAll(shards.scanFrom(node, "0", () -> {
                disturb(shards, random);
                shards.redis.pass(Duration.ofMillis(random.nextInt(20_000)));
            }));
        }
        return missed.isEmpty() ? Optional.empty() : Optional.of("missed " + missed);
    }
}
