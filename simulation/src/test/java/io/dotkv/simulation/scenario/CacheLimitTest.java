package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.Partitioning;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limit is that of the whole database, however its keys are spread. A key has about 1,000 bytes unless told. */
@Tag("simulation")
class CacheLimitTest {
    private static final int CACHE = 2;
    private static final long LIMIT = 100_000;

    private long commands;

    private static SimulatedCluster cluster(String shape) {
        SimulatedCluster c = shape.contains("=")
                ? SimulatedCluster.ofRegions(shape)
                : SimulatedCluster.of(Integer.parseInt(shape.substring(0, 1)));
        limit(c, EvictionPolicy.VOLATILE_LRU);
        if (shape.endsWith("down")) {
            c.nodes().getLast().kill();
            c.pass(10 * SECOND);
        }
        return c;
    }

    @ParameterizedTest
    @ValueSource(strings = {"3", "3, one down", "5", "eu=3,us=1"})
    void onlyTheSizeOfTheDatabaseEvictsAndRefuses(String shape) {
        SimulatedCluster c = cluster(shape);
        assertThat(set(c, "pinned", 60_000)).isEqualTo(Reply.OK);
        assertThat(set(c, "large", 20_000, "ex", "900")).isEqualTo(Reply.OK);
        c.pass(2 * SECOND);
        fill(c, "a", 15);
        assertThat(evicted(c)).isZero();

        fill(c, "b", 50);
        assertThat(60 + 20 * count(c, Stream.of("large")) + count(c, names("a", 15)) + count(c, names("b", 50)))
                .isBetween(85L, 100L);

        assertThat(set(c, "too much", 45_000)).isEqualTo(Reply.OK);
        c.pass(2 * SECOND);
        assertThat(names("c", 8).map(name -> set(c, name, 1))).containsOnly(Reply.OOM);

        run(c, "del", "pinned");
        c.pass(2 * SECOND);
        fill(c, "c", 8);
    }

    @Test
    void onePartitionCanUseTheWholeLimit() {
        SimulatedCluster c = cluster("5");
        Partitioning partitioning = new Partitioning(SimulatedCluster.PARTITIONS);
        List<String> together = names("a", 2_000)
                .filter(name -> partitioning
                                .partitionOf(DatabaseKeys.stored(CACHE, Key.of(name)))
                                .number()
                        == 0)
                .limit(200)
                .toList();

        fill(c, together.stream().limit(90));
        assertThat(count(c, together.stream())).isEqualTo(90);
        fill(c, together.stream().skip(90));
        assertThat(count(c, together.stream())).isBetween(85L, 100L);
    }

    @Test
    void sizesThatWereMeasuredUnderAnotherPolicyDoNotCount() {
        SimulatedCluster c = SimulatedCluster.of(3);
        fill(c, "a", 200);
        limit(c, EvictionPolicy.NOEVICTION);
        limit(c, EvictionPolicy.ALLKEYS_LRU);

        assertThat(count(c, names("a", 200))).isBetween(85L, 100L);
    }

    private static void limit(SimulatedCluster c, EvictionPolicy policy) {
        c.await(c.nodes()
                .getFirst()
                .machine()
                .changeSettings(all -> all.withCache(CACHE, new CacheLimit(policy, LIMIT))));
        c.pass(Evictions.LEASE_NANOS);
    }

    private static long evicted(SimulatedCluster c) {
        return c.nodes().subList(0, c.nodes().size() - 1).stream()
                .mapToLong(node -> node.replication().evictions().evictedKeys())
                .sum();
    }

    private static Stream<String> names(String prefix, int keys) {
        return IntStream.range(0, keys).mapToObj(at -> prefix + at);
    }

    private long count(SimulatedCluster c, Stream<String> names) {
        return names.filter(name -> run(c, "exists", name).equals(Reply.of(1))).count();
    }

    private void fill(SimulatedCluster c, String prefix, int keys) {
        fill(c, names(prefix, keys));
    }

    private void fill(SimulatedCluster c, Stream<String> names) {
        names.forEach(name -> {
            assertThat(set(c, name, 1_000, "ex", "900")).isEqualTo(Reply.OK);
            c.pass(10 * MILLI);
        });
        c.pass(2 * SECOND);
    }

    private Reply set(SimulatedCluster c, String name, int bytes, String... options) {
        String value = "v".repeat(Math.max(1, bytes - 30));
        return run(
                c,
                "set",
                name,
                Stream.concat(Stream.of(value), Stream.of(options)).toArray(String[]::new));
    }

    private Reply run(SimulatedCluster c, String verb, String name, String... words) {
        ScriptedNode node = c.nodes().getFirst();
        Command command = Command.of(
                Verbs.named(verb),
                DatabaseKeys.stored(CACHE, Key.of(name)),
                Stream.of(words).map(Bytes::utf8).toArray(Bytes[]::new));
        return c.done(node.replication()
                        .run(new RunCommands(
                                List.of(command),
                                Consistency.DEFAULT,
                                new CommandId(1, ++commands),
                                0,
                                false,
                                node.deadlineNanos())))
                .getFirst()
                .orElseThrow()
                .reply();
    }
}
