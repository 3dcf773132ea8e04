package io.dotkv.storage.race;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.StorageRig;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Latches;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.ports.Workers;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.JointRounds;
import io.dotkv.storage.shard.ShardDriver;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jetbrains.lincheck.datastructures.ManagedStrategyGuarantee;
import org.junit.jupiter.api.Assertions;

/**
 * A storage with two shards of one partition each, which run only when a thread of a {@link Race} drives them. Its
 * time stands still, so no lease ends and no tick makes up for a lost wake-up.
 */
final class RacedStorage {
    /** Two keys of the first shard, and one of the second. */
    static final Key KEY = keyIn(0, 0);

    static final Key NEIGHBOUR = keyIn(0, 1);
    static final Key FAR_KEY = keyIn(1, 0);

    private static final long HOLDER = 7;
    private static final Requests.Execute.Mode PLAIN = new Requests.Execute.Mode(
                    Requests.Execute.Retries.NONE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);
    private static final Requests.Execute.Mode UNDOABLE = new Requests.Execute.Mode(
                    Requests.Execute.Retries.NONE, Requests.Execute.Durability.UNDOABLE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    /** The single writer owns these classes, or the races do not concern them. */
    private static final ManagedStrategyGuarantee UNSHARED = Race.classes(
                    "storage.replica.",
                    "storage.cache.",
                    "storage.assigned.",
                    "storage.collection.CommandRunner",
                    "storage.collection.calls.HomeDrain",
                    "storage.local.AssignedReplicas",
                    "storage.local.CopyGate",
                    "storage.local.RoomCheck",
                    "storage.shard.Backlog",
                    "storage.shard.ChangeSignal",
                    "storage.shard.EngineHealth",
                    "storage.shard.TracedTask",
                    "storage.shard.Yielding")
            .methods((String name) -> !name.equals("read"))
            .ignore();

    /**
     * Each call of these classes is one step. A thread must not stop inside their locks, because a thread that needs
     * such a lock in the middle of a step could not wait for it.
     */
    private static final ManagedStrategyGuarantee STEPS = forClasses(
                    Latches.class.getName(),
                    Blocker.class.getName(),
                    StagedProgram.class.getName(),
                    JointRounds.class.getName(),
                    "io.dotkv.storage.shard.OpenBatch",
                    "io.dotkv.storage.shard.PendingKeys")
            .allMethods()
            .treatAsAtomic();

    private static final ManagedStrategyGuarantee READS_AND_CALLS = forClasses(
                    Replica.class.getName(), CommandRunner.class.getName(), RacedStorage.class.getName())
            .methods("read", "atOnce")
            .treatAsAtomic();

    final List<ManualDriver> shards = new ArrayList<>();
    private final SimulatedTime time = new SimulatedTime(1);
    private final AtomicLong calls = new AtomicLong();
    private final LocalStorage storage;

    RacedStorage() {
        Workers scheduled = new ScheduledWorkers(time.process(), ScheduledWorkers.Pace.of(1, 1));
        storage = new LocalStorage(
                new HeapEngine(),
                new MemoryIdentityStore(),
                StorageRig.settings(StorageSettings.Durability.SYNC),
                new StoragePorts(time, new SeededRandom(1), "boot", new ManualShards(scheduled), Assertions::fail));
        String cluster = StorageRig.ofOnePartition(1, 0).clusterId();
        var assumed = storage.call(new Requests.Assume(new Assignment(
                cluster,
                new NodeId("n1"),
                1,
                1,
                0,
                1,
                2,
                StorageRig.held(2, 1, List.of()),
                List.of(),
                Retirements.NONE)));
        time.runFor(10);
        var _ = await(assumed);
    }

    static void explore(int interleavings, Function<RacedStorage, Race> race) {
        Race.explore(interleavings, () -> race.apply(new RacedStorage()), UNSHARED, STEPS, READS_AND_CALLS);
    }

    private static Key keyIn(int partition, int index) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> Key.of("key " + number))
                .filter(key -> new Partitioning(2).partitionOf(key).number() == partition)
                .skip(index)
                .findFirst()
                .orElseThrow();
    }

    static Command command(String verb, Key key, String... words) {
        return Command.of(
                Verbs.named(verb), key, Stream.of(words).map(Bytes::utf8).toArray(Bytes[]::new));
    }

    /** Sends commands outside of any program. */
    CompletionStage<Outcome<List<Execution>>> send(KeyRequest... commands) {
        return execute(0, PLAIN, commands);
    }

    /** Sends commands of the one program, which takes the latches of their keys. */
    CompletionStage<Outcome<List<Execution>>> sendInProgram(KeyRequest... commands) {
        return execute(HOLDER, UNDOABLE, commands);
    }

    private CompletionStage<Outcome<List<Execution>>> execute(
            long holder, Requests.Execute.Mode mode, KeyRequest... commands) {
        CommandId id = new CommandId(calls.incrementAndGet(), 0);
        return storage.call(new Requests.Execute(1, List.of(commands), id, holder, 0, mode, Long.MAX_VALUE));
    }

    /** Commits the two writes of the one program. */
    CompletionStage<Outcome<HomeCall.Verdict>> commit(Delta first, boolean holdsBack) {
        return storage.call(new HomeCall.Commit(1, HOLDER, ProgramId.of(first), 2, holdsBack, Long.MAX_VALUE));
    }

    CompletionStage<Outcome<Boolean>> replicated(Delta first) {
        return storage.call(new HomeCall.Replicated(1, ProgramId.of(first), Long.MAX_VALUE));
    }

    /** Reads a row as a repair does, which would carry it to another replica. */
    CompletionStage<Outcome<Row>> export(Key key) {
        return storage.call(new Requests.Read(1, key, Long.MAX_VALUE));
    }

    /** Makes a call and runs all shards until it is answered, as one step that no other thread interrupts. */
    <T> T atOnce(Supplier<CompletionStage<Outcome<T>>> call) {
        return await(call.get());
    }

    /** Runs the shards until they sleep. The call must have succeeded by then. */
    <T> T await(CompletionStage<Outcome<T>> call) {
        ManualDriver.workAll(shards);
        if (call.toCompletableFuture().getNow(null) instanceof Outcome.Done<T>(T value)) {
            return value;
        }
        throw new AssertionError(
                "a call has not succeeded: " + call.toCompletableFuture().getNow(null));
    }

    Reply replyTo(CompletionStage<Outcome<List<Execution>>> call) {
        return await(call).getFirst().reply();
    }

    private final class ManualShards implements Workers {
        private final Workers others;

        ManualShards(Workers others) {
            this.others = others;
        }

        @Override
        public ShardDriver shardDriver(String name) {
            shards.add(new ManualDriver());
            return shards.getLast();
        }

        @Override
        public Pool readers(int count) {
            return others.readers(count);
        }

        @Override
        public Scheduler timer() {
            return others.timer();
        }

        @Override
        public void close() {}
    }
}
