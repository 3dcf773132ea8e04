package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How much work commands cause at a time, in steps of the engine and in virtual time. */
@Tag("simulation")
class BoundedCommandsTest {

    private long steps;
    private long largestBatchBytes;
    private long runs;

    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(1).with(new FaultHooks() {
                @Override
                public Engine engine(NodeId node, Engine simulated) {
                    return new CountingEngine(simulated);
                }
            }));
    private final ScriptedNode n1 = c.node("n1");

    @Test
    void aSetThatIsFilledAgainIsReadWithoutPassingItsDeletedRows() {
        run(add("k", 0, 1_500));
        run(command("del", "k"));
        run(add("k", 0, 70));

        for (Command read : List.of(
                command("smembers", "k"), command("sscan", "k", 0, "count", 1_000), command("srandmember", "k", 70))) {
            steps = 0;
            assertThat(wordsIn(run(read))).as(read.verb().name()).isBetween(70, 71);
            assertThat(steps).as(read.verb().name()).isLessThan(100);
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
        steps = 0;

        assertThat(wordsIn(run(command("zscan", "k", 0, "count", 1_000)))).isEqualTo(1 + 140);
        assertThat(steps).isLessThan(100);
    }

    @Test
    void aPipelineOfManyElementsIsWrittenInSeveralBatches() {
        run(add("k", 0, 1_000));
        long ofOne = largestBatchBytes;

        List<Command> pipeline = IntStream.range(1, 5)
                .mapToObj(at -> add("k", 1_000 * at, 1_000 * at + 1_000))
                .toList();

        assertThat(run(pipeline, n1.deadlineNanos())).hasSize(4);
        assertThat(largestBatchBytes).isLessThan(2 * ofOne);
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

    private static Command command(String verb, String key, Object... words) {
        return Command.of(
                verb,
                Key.of(key),
                Stream.of(words).map(word -> Bytes.utf8(word.toString())).toArray(Bytes[]::new));
    }

    private static int wordsIn(Reply reply) {
        return reply instanceof Reply.Items items
                ? items.items().stream().mapToInt(BoundedCommandsTest::wordsIn).sum()
                : 1;
    }

    private final class CountingEngine extends ForwardingEngine {

        CountingEngine(Engine engine) {
            super(engine);
        }

        @Override
        public void write(Batch batch, boolean sync) {
            largestBatchBytes = Math.max(largestBatchBytes, batch.sizeBytes());
            super.write(batch, sync);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            Cursor cursor = super.scan(from, to);
            return new Cursor() {
                @Override
                public boolean next() {
                    steps++;
                    return cursor.next();
                }

                @Override
                public boolean seek(byte[] key) {
                    return cursor.seek(key);
                }

                @Override
                public boolean seekBefore(byte[] key) {
                    return cursor.seekBefore(key);
                }

                @Override
                public byte[] key() {
                    return cursor.key();
                }

                @Override
                public byte[] value() {
                    return cursor.value();
                }

                @Override
                public void close() {
                    cursor.close();
                }
            };
        }
    }
}
