package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** What {@link DrillTest} does to nodes. After each fault, all nodes know that all are alive. */
final class Faults {
    private final List<RunningNode> nodes;
    private final Random random;
    private volatile List<RunningNode> victims = List.of();

    Faults(List<RunningNode> nodes, Random random) {
        this.nodes = nodes;
        this.random = random;
    }

    List<RunningNode> nodes() {
        return nodes;
    }

    RunningNode anyNode(Random ofClient) {
        return nodes.get(ofClient.nextInt(nodes.size()));
    }

    boolean isVictim(RunningNode node) {
        return victims.contains(node);
    }

    /** All others learn of the death, with its reason, and of the return. */
    void killOne(Runnable meanwhile) {
        RunningNode victim = choose(1).getFirst();
        List<RunningNode> others = nodes.stream().filter(node -> node != victim).toList();
        long incarnation = others.getFirst().sees(victim.name()).getIncarnation();

        victim.kill();
        meanwhile.run();
        Calls.await(
                victim.name() + " is dead for all",
                () -> others.stream().allMatch(other -> other.sees(victim.name(), Health.DEAD)));
        Member dead = others.getFirst().sees(victim.name());
        assertThat(dead.getNoticedBy()).startsWith("n");
        assertThat(dead.getReason()).isNotBlank();

        victim.start();
        end();
        assertThat(others.getFirst().sees(victim.name()).getIncarnation()).isGreaterThan(incarnation);
    }

    void killAtOnce(int count) {
        choose(count).forEach(RunningNode::kill);
        victims.forEach(RunningNode::start);
        end();
    }

    void pauseOne() {
        RunningNode victim = choose(1).getFirst();
        victim.pause();
        letItLast();
        victim.resume();
        end();
    }

    void cutOne(CutNetwork network) {
        cutOne(network, _ -> {});
    }

    /** @param atTheEnd gets the node while it is still cut off */
    void cutOne(CutNetwork network, Consumer<RunningNode> atTheEnd) {
        int number = 1 + nodes.indexOf(choose(1).getFirst());
        network.cutFrom(number);
        network.cutTo(number);
        letItLast();
        atTheEnd.accept(victims.getFirst());
        network.heal();
        end();
    }

    private List<RunningNode> choose(int count) {
        List<RunningNode> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        victims = List.copyOf(shuffled.subList(0, count));
        return victims;
    }

    private void letItLast() {
        Until.pause(Duration.ofMillis(1_000 + random.nextInt(Program.SOAK ? 7_000 : 1_500)));
    }

    private void end() {
        nodes.forEach(RunningNode::awaitServing);
        Calls.await("all know that all are alive", () -> RunningCluster.allSeeAllAlive(nodes));
        victims = List.of();
    }
}
