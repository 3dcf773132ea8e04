package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Strings;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How much work commands cause at a time, in steps of the engine and in virtual time. */
@Tag("simulation")
class BoundedCommandsTest {

    /** A walk may pass fewer deleted keys than this for each element that it finds. */
    private static final int FEW = 16;

    private final EngineWork work = new EngineWork();
    private long runs;

    private SimulatedCluster c = clusterOf(1);
    private ScriptedNode n1 = c.node("n1");

    private SimulatedCluster clusterOf(int nodes) {
        return SimulatedCluster.of(SimulatedCluster.Setup.of(nodes).with(work));
    }

    @ParameterizedTest
    @CsvSource({"8, 1", "300, 1", "300, 0"})
    void aRankCostsAFewHundredStepsWhateverTheLengthOfTheMembers(int length, int scoreStep) {
        IntFunction<String> member = number -> Strings.padStart("" + number, length, '0');
        run(scored(0, 3_000, number -> number * scoreStep, member));
        run(command("zrank", "k", member.apply(2_999)));
        work.steps = 0;

        assertThat(run(command("zrank", "k", member.apply(2_900)))).isEqualTo(Reply.of(2_900));
        assertThat(work.steps).isLessThan(800);
    }

    @Test
    void aMemberThatIsBothInlineAndInARowLeavesRanksExactAndCheap() {
        c = clusterOf(3);
        n1 = c.node("n1");
        c.pass(15 * SimulatedCluster.SECOND);
        c.cut("n3", "n1", "n2");
        c.pass(10 * SimulatedCluster.SECOND);
        run(scored(0, 3_000, number -> number, number -> "m" + number));
        c.pass(SimulatedCluster.SECOND);
        List<Command> inline = List.of(command("zadd", "k", 2_000.5, "m5"));
        ScriptedNode n3 = c.node("n3");
        c.done(n3.replication()
                .run(new RunCommands(inline, Consistency.ONE, new CommandId(++runs, 0), 0, false, n3.deadlineNanos())));
        c.heal();
        c.pass(30 * SimulatedCluster.SECOND);
        run(command("zrank", "k", "m2999"));
        work.steps = 0;

        assertThat(run(command("zrank", "k", "m2900"))).isEqualTo(Reply.of(2_900));
        assertThat(work.steps).isLessThan(800);
        assertThat(run(command("zrank", "k", "m1000"))).isEqualTo(Reply.of(999));
        assertThat(run(command("zrange", "k", 999, 999))).isEqualTo(Reply.array(List.of(Reply.text("m1000"))));
        assertThat(run(command("zrange", "k", 2_000, 2_000))).isEqualTo(Reply.array(List.of(Reply.text("m5"))));
    }

    @Test
    void aCappedRankingIsTrimmedReadAndDeletedWithoutPassingItsRemovedMembers() {
        Random random = new Random(1);
        for (int first = 0; first < 5_000; first += 500) {
            run(scored(first, first + 500, _ -> random.nextInt(1_000_000), number -> "m" + number));
            run(command("zremrangebyrank", "k", 0, -101));
        }
        // The first walks find where the removed members are. A replica with gaps then gets more memory for them.
        Command scan = command("zscan", "k", 0, "count", 200);
        run(scan);
        c.pass(2 * SimulatedCluster.SECOND);
        run(command("zadd", "k", 0, "lowest"));
        List.of(scan, command("zrange", "k", 0, -1), command("zremrangebyrank", "k", 0, -101))
                .forEach(this::run);

        for (int number = 5_000; number < 5_020; number++) {
            assertThat(passedBy(command("zadd", "k", random.nextInt(1_000_000), "m" + number)))
                    .isZero();
            assertThat(passedBy(command("zremrangebyrank", "k", 0, -101))).isLessThan(2 * FEW);
            assertThat(passedBy(command("zrange", "k", 0, -1))).isLessThan(2 * FEW);
            assertThat(passedBy(command("zrevrange", "k", 0, 9))).isLessThan(2 * FEW);
            assertThat(passedBy(scan)).isLessThan(50 * FEW);
        }
        work.steps = 0;
        assertThat(passedBy(command("del", "k"))).isZero();
        assertThat(work.steps).isZero();
    }

    @Test
    void aSetWhoseMembersComeAndGoPassesTheRemovedOnesOnce() {
        run(add("k", 0, 100));
        for (int first = 100; first < 5_000; first += 100) {
            run(add("k", first, first + 100));
            run(command("srem", "k", IntStream.range(first - 100, first).boxed().toArray()));
        }
        c.pass(2 * SimulatedCluster.SECOND);
        assertThat(passedBy(command("smembers", "k"))).isGreaterThan(4_000);

        assertThat(passedBy(command("smembers", "k"))).isLessThan(25 * FEW);
        run(command("spop", "k"));
        assertThat(wordsIn(run(command("smembers", "k")))).isEqualTo(99);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void walksThroughTheMiddleOfALargeSortedSetPassWhatWasRemovedThereOnce(boolean isRestarted) {
        for (int first = 0; first < 5_000; first += 1_000) {
            run(scored(first, first + 1_000, number -> number, number -> "m" + number));
        }
        run(command(
                "zrem",
                "k",
                IntStream.range(1_500, 3_500).mapToObj(number -> "m" + number).toArray()));
        if (isRestarted) {
            n1.stop();
            n1.start();
            c.pass(10 * SimulatedCluster.SECOND);
        }
        run(command("zrevrangebyscore", "k", 3_600, 1_400));

        for (Command read : List.of(
                command("zrange", "k", 1_400, 1_600),
                command("zrevrange", "k", 1_400, 1_600),
                command("zrangebyscore", "k", 2_000, 3_000),
                command("zcount", "k", 1_000, 4_000),
                command("zrank", "k", "m3500"))) {
            assertThat(passedBy(read)).as(read.verb().name()).isZero();
        }
        assertThat(run(command("zrank", "k", "m3500"))).isEqualTo(Reply.of(1_500));
    }

    /** The scans of gRPC and HTTP are this command. */
    @ParameterizedTest
    @CsvSource({"8, false", "300, false", "300, true"})
    void aPageAtAFarOffsetCostsAFewHundredSteps(int length, boolean isReverse) {
        run(scored(0, 3_000, _ -> 0, number -> Strings.padStart("" + number, length, '0')));
        Command page = isReverse
                ? command(".page", "k", "SORTED_SET", "", 10, "skip", 2_900, "rev")
                : command(".page", "k", "SORTED_SET", "", 10, "skip", 2_900);
        run(page);
        work.steps = 0;

        assertThat(wordsIn(run(page))).isEqualTo(3 + 3 * 10);
        assertThat(work.steps).isLessThan(800);
    }

    @Test
    void aSetThatIsFilledAgainIsReadWithoutPassingItsDeletedRows() {
        run(add("k", 0, 1_500));
        run(command("del", "k"));
        run(add("k", 0, 70));

        for (Command read : List.of(
                command("smembers", "k"), command("sscan", "k", 0, "count", 1_000), command("srandmember", "k", 70))) {
            work.steps = 0;
            assertThat(wordsIn(run(read))).as(read.verb().name()).isBetween(70, 71);
            assertThat(work.steps).as(read.verb().name()).isLessThan(100);
        }
        c.pass(10 * SimulatedCluster.SECOND);
        assertThat(n1.rows(ElementRows.prefixOf(Key.of("k")))).hasSize(70);
        assertThat(wordsIn(run(command("smembers", "k")))).isEqualTo(70);
    }

    @Test
    void aSortedSetThatIsFilledAgainIsScannedWithoutPassingItsDeletedRows() {
        run(command("zadd", "k", IntStream.range(0, 1_000).boxed().toArray()));
        run(command("del", "k"));
        run(command("zadd", "k", IntStream.range(0, 140).boxed().toArray()));
        work.steps = 0;

        assertThat(wordsIn(run(command("zscan", "k", 0, "count", 1_000)))).isEqualTo(1 + 140);
        assertThat(work.steps).isLessThan(100);
    }

    @Test
    void aPipelineOfManyElementsIsWrittenInSeveralBatches() {
        run(add("k", 0, 1_000));
        long ofOne = work.largestBatchBytes;

        List<Command> pipeline = IntStream.range(1, 5)
                .mapToObj(at -> add("k", 1_000 * at, 1_000 * at + 1_000))
                .toList();

        assertThat(run(pipeline, n1.deadlineNanos())).hasSize(4);
        assertThat(work.largestBatchBytes).isLessThan(2 * ofOne);
    }

    @Test
    void commandsThatHaveWaitedForEarlierOnesAreLeftForTheNextOperation() {
        Command longOne = command("sadd", "k", Collections.nCopies(2_000, "m").toArray());
        long timeoutNanos = SimulatedCluster.SECOND / 20;

        List<Result<Executed>> results = run(
                Collections.nCopies(RunCommands.MAX_COMMANDS, longOne),
                n1.deadlineNanos() - 10 * SimulatedCluster.SECOND + timeoutNanos);

        assertThat(results).hasSizeBetween(1, RunCommands.MAX_COMMANDS - 1).allMatch(Result.Done.class::isInstance);
    }

    private long passedBy(Command command) {
        long before = work.passed;
        run(command);
        return work.passed - before;
    }

    private Reply run(Command command) {
        return run(List.of(command), n1.deadlineNanos())
                .getFirst()
                .orElseThrow()
                .reply();
    }

    private List<Result<Executed>> run(List<Command> commands, long deadlineNanos) {
        return c.done(n1.replication()
                .run(new RunCommands(commands, Consistency.QUORUM, new CommandId(++runs, 0), 0, false, deadlineNanos)));
    }

    private static Command add(String key, int from, int to) {
        return command("sadd", key, IntStream.range(from, to).boxed().toArray());
    }

    private static Command scored(int from, int to, IntUnaryOperator score, IntFunction<String> member) {
        Stream<Object> words = IntStream.range(from, to)
                .boxed()
                .flatMap(number -> Stream.of(score.applyAsInt(number), member.apply(number)));
        return command("zadd", "k", words.toArray());
    }

    private static Command command(String verb, String key, Object... words) {
        return Command.of(
                Verbs.named(verb),
                Key.of(key),
                Stream.of(words).map(word -> Bytes.utf8(word.toString())).toArray(Bytes[]::new));
    }

    private static int wordsIn(Reply reply) {
        return reply instanceof Reply.Items items
                ? items.items().stream().mapToInt(BoundedCommandsTest::wordsIn).sum()
                : 1;
    }
}
