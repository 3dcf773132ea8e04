package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.StorageRig;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A command on many members beside other requests, on virtual time. Partitions 0 and 2 share a shard. */
class YieldingTest {

    private static final long MILLI = 1_000_000;
    private static final Key LARGE = Key.of(StorageRig.keyIn(0));
    private static final Key OTHER = Key.of(StorageRig.keyIn(2));
    private static final Command ADD = new Command(
            Verbs.SADD, LARGE, IntStream.range(0, 300).mapToObj(Argument::of).toList());
    private static final Command COUNT = Command.of(Verbs.named("scard"), LARGE);
    private static final Command INCREMENT = Command.of(Verbs.named("incr"), OTHER);

    private final SimulatedTime time = new SimulatedTime(1);
    private final ScriptedEngine engine = new ScriptedEngine(new HeapEngine());
    private final MemoryIdentityStore identities = new MemoryIdentityStore();
    private final List<String> answers = new ArrayList<>();
    private LocalStorage storage = start(1);
    private int ids;

    @Test
    void aWriteOfAnotherPartitionOvertakesAndOneOfTheSameKeyWaits() {
        send(ADD);
        send(Command.of(Verbs.SREM, LARGE, Argument.of(299)));
        send(INCREMENT);
        assertThat(answers()).containsExactly("incr 1", "sadd 300", "srem 1");
    }

    @Test
    void aWriteThatCameFirstDoesNotWaitForTheLargeOne() {
        send(INCREMENT);
        send(ADD);
        time.runFor(7 * MILLI);
        assertThat(answers).containsExactly("incr 1");
    }

    @Test
    void aLongReadYieldsToo() {
        send(ADD);
        answers().clear();
        send(Command.of(Verbs.named("smembers"), LARGE));
        send(INCREMENT);
        assertThat(answers()).containsExactly("incr 1", "smembers 300");
    }

    @Test
    void noTaskOvertakesAnEarlierOneOfItsPartition() {
        send(ADD);
        send(INCREMENT, COUNT);
        send(INCREMENT);
        assertThat(answers()).containsExactly("sadd 300", "incr 1", "scard 300", "incr 2");
    }

    @Test
    void theCommandsOfATransactionKeepTheirPlace() {
        send(ADD);
        var _ = send(7, INCREMENT);
        assertThat(answers()).containsExactly("sadd 300", "incr 1");
    }

    @Test
    void theBatchOfAPauseHasNothingOfTheLargeCommand() {
        // Its 200 elements are planned before the first pause, which so comes while they are staged.
        send(new Command(Verbs.SADD, LARGE, ADD.arguments().subList(0, 200)));
        var _ = send(0, INCREMENT).thenRun(() -> engine.beforeWrite(ScriptedEngine.fails("no power")));
        assertThat(answers()).containsExactly("incr 1", "Unknown");

        answers.clear();
        engine.beforeWrite(() -> {});
        storage = start(2);
        send(INCREMENT, COUNT, ADD, COUNT);
        assertThat(answers()).containsExactly("incr 2", "scard 0", "sadd 300", "scard 300");
    }

    @Test
    void everyTaskEndsIfTheEngineFailsInAPause() {
        engine.beforeWrite(ScriptedEngine.fails("no disk"));
        send(ADD);
        send(Command.of(Verbs.DEL, LARGE));
        send(INCREMENT);
        assertThat(answers()).containsExactlyInAnyOrder("Unknown", "Unknown", "Refused");
    }

    @Test
    void theDeltaOfALargeCommandYieldsAtAnotherReplica() {
        CompletableFuture<Outcome<List<Execution>>> added = send(0, ADD);
        answers().clear();
        Delta delta = Objects.requireNonNull(StorageRig.done(added).getFirst().delta());
        storage = start(new HeapEngine(), new MemoryIdentityStore(), 2, 1);
        var _ = storage.call(new Requests.Apply(1, delta, "", deadlineNanos())).thenRun(() -> answers.add("applied"));
        send(INCREMENT);
        send(COUNT);
        assertThat(answers()).containsExactly("incr 1", "applied", "scard 300");
    }

    private LocalStorage start(int boot) {
        return start(engine, identities, 1, boot);
    }

    private LocalStorage start(Engine on, MemoryIdentityStore identity, int node, int boot) {
        ScheduledWorkers workers = new ScheduledWorkers(time.process(), ScheduledWorkers.Pace.of(5 * MILLI, MILLI));
        LocalStorage made = new LocalStorage(
                on,
                identity,
                StorageRig.settings(StorageSettings.Durability.SYNC),
                new StoragePorts(time, new SeededRandom(boot), "boot", workers, _ -> {}));
        var _ = made.call(new Requests.Assume(new Assignment(
                "c".repeat(32),
                new NodeId("n" + node),
                node,
                boot,
                0,
                1,
                StorageRig.PARTITIONS,
                StorageRig.held(StorageRig.PARTITIONS, 1, List.of()),
                List.of(),
                Retirements.NONE)));
        time.runFor(50 * MILLI);
        return made;
    }

    private List<String> answers() {
        time.runFor(50 * MILLI);
        return answers;
    }

    private long deadlineNanos() {
        return time.monotonicNanos() + 1_000 * MILLI;
    }

    private void send(Command... commands) {
        var _ = send(0, commands);
    }

    private CompletableFuture<Outcome<List<Execution>>> send(long holder, Command... commands) {
        Requests.Execute.Mode mode =
                new Requests.Execute.Mode(Requests.Execute.Retries.ANYWHERE, Requests.Execute.Durability.AT_ONCE);
        return storage.call(new Requests.Execute(
                        1, List.of(commands), new CommandId(++ids, 0), holder, 0, mode, deadlineNanos()))
                .whenComplete((outcome, _) -> note(commands, outcome))
                .toCompletableFuture();
    }

    private void note(Command[] commands, Outcome<List<Execution>> outcome) {
        if (!(outcome instanceof Outcome.Done<List<Execution>>(List<Execution> all))) {
            answers.add(outcome.getClass().getSimpleName());
            return;
        }
        for (int index = 0; index < all.size(); index++) {
            Reply reply = all.get(index).reply();
            long number = reply instanceof Reply.Items items ? items.items().size() : ((Reply.Int) reply).value();
            answers.add(commands[index].verb() + " " + number);
        }
    }
}
