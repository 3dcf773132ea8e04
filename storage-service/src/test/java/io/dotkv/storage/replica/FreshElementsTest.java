package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.PackedWrites;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The work that list elements without a past are spared, and the laws that still hold. */
class FreshElementsTest {
    private static final String JOB = " " + "j".repeat(100);

    private final CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1)).inBatches();
    private final Host home = replicas.hosts.getFirst();
    private final Host other = replicas.hosts.getLast();
    private long ids;

    @Test
    void concurrentHomesEndWithTheElementsThatNobodyHasPopped() {
        Seeds.run(Soak.size(12, 2_000), FreshElementsTest::pushAndPopEverywhere);
    }

    private static void pushAndPopEverywhere(RandomSource random) {
        CommandedReplicas all = new CommandedReplicas(random).inBatches();
        Set<String> left = new HashSet<>();
        Set<String> rewritten = new HashSet<>();
        for (int step = 0; step < 120; step++) {
            Host host = all.any(all.hosts);
            String end = all.any(List.of("l", "r"));
            String index = end.equals("l") ? "0" : "-1";
            switch (random.nextInt(6)) {
                case 0 -> {
                    String prefix = step + ".";
                    List<String> values = IntStream.range(0, all.any(List.of(1, 2, 40)))
                            .mapToObj(at -> prefix + at)
                            .toList();
                    all.run(host, end + "push " + String.join(" ", values));
                    left.addAll(values);
                }
                case 1, 2 ->
                    all.run(host, end + "pop " + all.any(List.of(1, 1, 9))).forEach(left::remove);
                case 3 ->
                    all.run(host, "lindex " + index).forEach(value -> {
                        all.run(host, "lset " + index + " " + value);
                        rewritten.add(value);
                    });
                default -> all.disturb(host);
            }
        }
        all.rest();

        List<String> values = all.agreed("lrange 0 -1");
        assertThat(values.containsAll(left)).as("no element is lost").isTrue();
        assertThat(values).doesNotHaveDuplicates().allMatch(each -> left.contains(each) || rewritten.contains(each));
        assertThat(all.agreed("llen")).containsExactly(Integer.toString(values.size()));
        all.run(all.hosts.getFirst(), "del");
        all.assertNothingIsLeft(Kind.LIST);
    }

    @ParameterizedTest
    @CsvSource({"3, false", "3, true", "70, false", "70, true"})
    void aPopAlsoRemovesTheValueThatAMissedLsetHasReplaced(int size, boolean isSetElsewhere) {
        run(home, "rpush old");
        run(home, "rpush" + JOB.repeat(size));
        replicas.pullAll();
        CommandedReplicas.apply(home, run(isSetElsewhere ? replicas.hosts.get(1) : home, "lset 0 new"));

        CommandedReplicas.apply(other, run(home, "lpop"));

        assertThat(replicas.run(other, "lindex 0")).containsExactly(JOB.strip());
    }

    @ParameterizedTest
    @CsvSource({"lpop, 70", "lset 0 new, 71"})
    void aPushThatArrivesAfterTheNextWriteOfItsElementAddsNothing(String next, String size) {
        CommandedReplicas.apply(other, run(home, "rpush" + JOB.repeat(70)));
        Execution push = run(home, "lpush old");
        CommandedReplicas.apply(other, run(home, next));

        CommandedReplicas.apply(other, push);

        assertThat(replicas.run(other, "llen")).containsExactly(size);
        assertThat(replicas.run(other, "lindex 0")).doesNotContain("old");
    }

    /** Both replicas write the first row of one element. */
    @ParameterizedTest
    @CsvSource({"rpush, lset 0 new, llen, 140", "hset, hincrby new 1, hget new, 2"})
    void anElementThatTwoHomesWriteIsMerged(String add, String write, String read, String merged) {
        IntStream.range(0, 70).forEach(number -> run(home, add + " " + number + " v"));
        replicas.pullAll();
        run(other, write);
        other.peer.write();

        CommandedReplicas.apply(other, run(home, write));

        assertThat(replicas.run(other, read)).containsExactly(merged);
    }

    @ParameterizedTest
    @CsvSource({"lpush, 100", "rpush, 100", "rpush, 50"})
    void aPopOfAYoungListSendsBothReplicasAtMostAKilobyte(String push, int size) {
        IntStream.range(0, size).forEach(_ -> run(home, push + JOB));

        PackedWrites.Write pop =
                new PackedWrites.Write(Objects.requireNonNull(run(home, "lpop").delta()), "");

        assertThat(2 * new PackedWrites(List.of(pop)).encode().length()).isLessThan(1_000);
    }

    @Test
    void noReplicaLooksForTheRowsOfPushedElements() {
        CommandedReplicas.apply(other, run(home, "rpush" + JOB.repeat(70)));
        long before = reads();

        CommandedReplicas.apply(other, run(home, "rpush" + JOB.repeat(100)));

        assertThat(reads() - before).isLessThan(20);
        assertThat(replicas.run(other, "llen")).containsExactly("170");
    }

    private long reads() {
        return home.peer.model().reads() + other.peer.model().reads();
    }

    private Execution run(Host host, String line) {
        return replicas.runUnheard(host, CommandedReplicas.commandOf(line), new CommandId(++ids, 0));
    }
}
