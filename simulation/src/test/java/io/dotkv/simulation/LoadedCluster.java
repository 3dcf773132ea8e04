package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.HomeCensus;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** A simulated cluster that is partitioned by slot, with clients that send each command to the home of its key. */
final class LoadedCluster implements AutoCloseable {
    private static final Pattern ARRIVAL = Pattern.compile("\\b(n\\d+)\\b.* from n\\d+$");

    private final World world;
    private final SortedMap<PartitionId, Key> keys = new TreeMap<>();
    private final Multiset<String> received = TreeMultiset.create();
    private SortedMap<PartitionId, NodeId> homes = new TreeMap<>();
    private boolean isCounting;
    private long sent;
    private long answered;

    LoadedCluster(int nodes, int partitions) {
        RunOptions options = RunOptions.defaults().withTrace(this::count);
        world = new World(
                1, new SeededRandom(1), SimulatedCluster.Setup.of(nodes).profile(partitions), options);
        world.formWith(PartitionRules.all(PartitionRule.SLOT));
        world.founders().forEach(SimulatedNode::start);
        until(World.SECOND, () -> WorldDriver.haveSettled(world.founders()));
        for (int tag = 0; keys.size() < partitions; tag++) {
            Key key = Key.of("{" + tag + "}:count");
            keys.putIfAbsent(world.history().partitionOf(key), key);
        }
        keys.values().forEach(world.history()::commanded);
        world.time().runFor(15 * World.SECOND);
        runLightly(2);
    }

    private void count(String line) {
        if (isCounting) {
            ARRIVAL.matcher(line).results().forEach(found -> received.add(found.group(1)));
        }
    }

    /** Each node, as often as it is a home. */
    Multiset<NodeId> homes() {
        return TreeMultiset.create(homes.values());
    }

    /** Each node, as often as it receives a message of any kind during so many commands in one second. */
    Multiset<String> messagesOf(int commands) {
        return messagesOf(inTurn(commands));
    }

    /** The same for commands in a random order, which reach each home with uneven gaps. */
    Multiset<String> messagesOfShuffled(int commands) {
        List<PartitionId> shuffled = inTurn(commands);
        Collections.shuffle(shuffled, new Random(1));
        return messagesOf(shuffled);
    }

    private Multiset<String> messagesOf(List<PartitionId> commands) {
        received.clear();
        isCounting = true;
        runForASecond(commands);
        isCounting = false;
        return TreeMultiset.create(received);
    }

    private List<PartitionId> inTurn(int commands) {
        return Lists.newArrayList(Iterables.limit(Iterables.cycle(keys.keySet()), commands));
    }

    /** Each partition gets a command in each second. The clients then learn the homes. */
    void runLightly(int seconds) {
        for (int second = 0; second < seconds; second++) {
            runForASecond(inTurn(keys.size()));
        }
        CompletableFuture<HomeCensus> census =
                anyNode().replication().home().census().toCompletableFuture();
        until(World.MILLI, census::isDone);
        homes = census.join().homes();
        assertThat(homes).hasSameSizeAs(keys);
    }

    private void runForASecond(List<PartitionId> commands) {
        for (PartitionId partition : commands) {
            send(partition);
            world.time().runFor(World.SECOND / commands.size());
        }
        until(World.MILLI, () -> answered == sent);
    }

    /** Kills a node, and returns the milliseconds until each partition whose home it was has run a command. */
    long takeOverFrom(NodeId home) {
        long beganNanos = world.time().monotonicNanos();
        world.node(home).withhold();
        world.node(home).kill();
        world.time().runFor(10 * World.MILLI);
        Maps.filterValues(homes, home::equals).keySet().forEach(this::send);
        until(World.MILLI, () -> answered == sent);
        return (world.time().monotonicNanos() - beganNanos) / World.MILLI;
    }

    void bringBack(NodeId node) {
        world.node(node).release();
    }

    private SimulatedNode anyNode() {
        return world.nodes().stream()
                .filter(SimulatedNode::isUp)
                .filter(WorldDriver::serves)
                .findFirst()
                .orElseThrow();
    }

    private SimulatedNode nodeFor(PartitionId partition) {
        NodeId home = homes.get(partition);
        if (home != null && world.node(home).isUp()) {
            return world.node(home);
        }
        return anyNode().view().flatMap(ClusterView::agreement).orElseThrow().layout().readersOf(partition).stream()
                .map(world::node)
                .filter(SimulatedNode::isUp)
                .findFirst()
                .orElseThrow();
    }

    private void send(PartitionId partition) {
        SimulatedNode node = nodeFor(partition);
        Command command = Command.of(Verbs.named("incr"), Objects.requireNonNull(keys.get(partition)));
        long deadlineNanos = node.clock().monotonicNanos() + 5 * World.SECOND;
        var _ = node.replication()
                .run(new RunCommands(
                        List.of(command), Consistency.DEFAULT, new CommandId(++sent, 0), 0, false, deadlineNanos))
                .thenAccept(result -> {
                    answered++;
                    if (!(result.flatMap(List::getFirst) instanceof Result.Done)) {
                        world.defect("a command has failed: " + result);
                    }
                });
    }

    private void until(long stepNanos, BooleanSupplier condition) {
        long endNanos = world.time().monotonicNanos() + 120 * World.SECOND;
        while (!condition.getAsBoolean()) {
            assertThat(world.time().monotonicNanos()).isLessThan(endNanos);
            world.time().runFor(stepNanos);
        }
        assertThat(world.invariants().violations()).isEmpty();
    }

    @Override
    public void close() {
        world.close();
    }
}
