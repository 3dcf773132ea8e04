package io.dotkv.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Requests.Execute.Durability;
import io.dotkv.storage.api.Requests.Execute.Mode;
import io.dotkv.storage.api.Requests.Execute.Option;
import io.dotkv.storage.api.Requests.Execute.Retries;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a storage does with the calls of a node of format 8, and with the programs in a folder of format 7. */
class FormerReleasesTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long HOLDER = 7;
    private static final Key KEY = Key.of("k");
    private static final Key OTHER = Key.of("other");
    private static final Bytes VALUE = Bytes.utf8("v");
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final HomeEpoch EPOCH = new HomeEpoch(1, 1);
    private static final Mode PLAIN = new Mode(Retries.ANYWHERE, Durability.AT_ONCE);
    private static final Mode UNDOABLE = new Mode(Retries.ANYWHERE, Durability.UNDOABLE);
    private static final byte[] FIRST_RECORD = {(byte) 0xff, (byte) 0xff, (byte) 252, 0, 0, 0, 0};

    private final SimulatedTime time = new SimulatedTime(1);
    private final Engine engine = new HeapEngine();
    private final MemoryIdentityStore identities = new MemoryIdentityStore();
    private SimulatedTime.SimulatedProcess process = time.process();
    private LocalStorage storage = started(1);
    private int commands;

    @ParameterizedTest
    @EnumSource(Durability.class)
    void aCallWithAnEpochIsRefusedUnlessItIsBatched(Durability durability) {
        becomeHome();
        Mode unbatched = new Mode(Retries.ANYWHERE, durability).in(EPOCH);
        Mode batched = unbatched.with(Option.BATCHED);
        LatchRequest latch = new LatchRequest(LatchRequest.Action.ACQUIRE, KEY);

        StorageRig.assertRefused(execute(HOLDER, unbatched, set(KEY)), Refusal.Reason.STALE_PLACEMENT);
        StorageRig.assertRefused(execute(HOLDER, unbatched, latch), Refusal.Reason.STALE_PLACEMENT);
        StorageRig.assertRefused(execute(0, unbatched, get(KEY)), Refusal.Reason.STALE_PLACEMENT);

        assertThat(run(0, batched, get(KEY)).reply()).isEqualTo(Reply.NIL);
        assertThat(run(HOLDER, batched, latch).reply()).isInstanceOf(Reply.Int.class);
    }

    @Test
    void theDeltasOfAnEndedEpochAreRefused() {
        promise(new HomeEpoch(2, 1));
        Dot dot = new Dot(new Actor(2, 1), 1);
        Delta delta = new Delta(KEY, List.of(), DotSet.of(dot), List.of(dot));
        HomeEpoch ended = new HomeEpoch(1, 2);

        StorageRig.refusal(call(new Requests.Apply(1, delta, "id", soon(), ended)));
        StorageRig.refusal(call(new Requests.ApplyAll(1, packed(delta), soon(), ended)));

        done(new Requests.Apply(1, delta, "id", soon()));
        done(new Requests.ApplyAll(1, packed(delta), soon()));
    }

    @Test
    void aProgramOfAnEpochThatCommitsWithoutABatchIsFinal() {
        becomeHome();
        Delta write = deltaOf(run(HOLDER, UNDOABLE.in(EPOCH).with(Option.BATCHED), set(KEY)));
        assertThat(done(new HomeCall.Decide(1, ProgramId.of(write), soon()))).isFalse();

        commit(write, 1);

        assertThat(done(new HomeCall.Decide(1, ProgramId.of(write), soon()))).isTrue();
        run(HOLDER, PLAIN, new LatchRequest(LatchRequest.Action.RELEASE, KEY));
        assertThat(run(0, PLAIN, get(KEY)).reply()).isEqualTo(Reply.of(VALUE));
    }

    @Test
    void aTentativeProgramOfAnOldFolderStaysAndWaitsWholeForASecondReplica() {
        PackedWrites writes =
                packed(deltaOf(run(HOLDER, UNDOABLE, set(KEY))), deltaOf(run(HOLDER, UNDOABLE, set(OTHER))));
        ProgramId id = ProgramId.of(writes.first().delta());
        commit(writes.first().delta(), 2);
        process.kill();
        assertThat(engine.get(FIRST_RECORD)).isEqualTo(writes.encode().array());
        Engine.Batch batch = new Engine.Batch();
        batch.put(FIRST_RECORD, tentativeRecordOf(writes));
        engine.write(batch, true);
        process = time.process();
        storage = started(2);

        List<CommittedProgram> listed = done(new HomeCall.ListUnreplicated(1, soon()));
        assertThat(listed).map(program -> program.writes().encode()).containsExactly(writes.encode());
        assertThat(listed).map(CommittedProgram::placement).containsExactly(1L);
        assertThat(done(new HomeCall.Decide(1, id, soon()))).isTrue();
        assertThat(run(0, PLAIN, get(KEY)).reply()).isEqualTo(Reply.of(VALUE));
        var export = call(new Requests.Read(1, OTHER, soon()));
        assertThat(export).isNotDone();

        done(new HomeCall.Replicated(1, id, soon()));

        assertThat(StorageRig.done(export).leaves()).hasSize(1);
        assertThat(done(new HomeCall.ListUnreplicated(1, soon()))).isEmpty();
    }

    private static byte[] tentativeRecordOf(PackedWrites writes) {
        ByteWriter record = new ByteWriter(256);
        record.writeByte(2);
        EPOCH.writeTo(record);
        record.writeVarint(1);
        record.writeBytes(writes.encode());
        record.writeVarint(writes.keys().size());
        for (Key key : writes.keys()) {
            record.writeBytes(key.bytes());
            record.writeBytes(Bytes.wrap(Encoding.encodeRow(Row.EMPTY)));
        }
        record.writeChecksum();
        return record.toByteArray();
    }

    private LocalStorage started(int boot) {
        LocalStorage made = new LocalStorage(
                engine,
                identities,
                StorageRig.settings(StorageSettings.Durability.SYNC),
                new StoragePorts(
                        time,
                        new SeededRandom(boot),
                        "boot",
                        new ScheduledWorkers(process, ScheduledWorkers.Pace.of(1, 1)),
                        Assertions::fail));
        var _ = made.call(new Requests.Assume(StorageRig.ofOnePartition(boot, 0)));
        time.runFor(SECOND);
        return made;
    }

    private void promise(HomeEpoch epoch) {
        long life = done(new HomeCall.Poll(1, List.of(), List.of(), 0, soon())).life();
        EpochRequest promise = new EpochRequest(PARTITION, EpochRequest.Action.PROMISE, HomeEpoch.NONE, epoch);
        assertThat(done(new HomeCall.Poll(1, List.of(promise), List.of(), life, soon()))
                        .promises()
                        .getFirst()
                        .epochs())
                .containsExactly(epoch);
    }

    private void becomeHome() {
        promise(EPOCH);
        done(new BatchCall.Open(new Term(1, 1), new TreeMap<>(Map.of(PARTITION, EPOCH)), List.of(), 0, soon()));
    }

    private void commit(Delta first, int writes) {
        assertThat(done(new HomeCall.Commit(1, HOLDER, ProgramId.of(first), writes, true, soon())))
                .isInstanceOf(HomeCall.Verdict.Committed.class);
    }

    private static Command set(Key key) {
        return Command.of(Verbs.named("set"), key, VALUE);
    }

    private static Command get(Key key) {
        return Command.of(Verbs.named("get"), key);
    }

    private static Delta deltaOf(Execution execution) {
        return Objects.requireNonNull(execution.delta());
    }

    private static PackedWrites packed(Delta... deltas) {
        return new PackedWrites(
                Stream.of(deltas).map(each -> new PackedWrites.Write(each, "")).toList());
    }

    private Execution run(long holder, Mode mode, KeyRequest request) {
        return StorageRig.done(execute(holder, mode, request)).getFirst();
    }

    private CompletionStage<Outcome<List<Execution>>> execute(long holder, Mode mode, KeyRequest request) {
        return call(new Requests.Execute(1, List.of(request), new CommandId(0, ++commands), holder, 0, mode, soon()));
    }

    private <R> R done(StorageCall<R> call) {
        return StorageRig.done(call(call));
    }

    private <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        CompletionStage<Outcome<R>> answer = storage.call(call);
        time.runFor(10 * MILLI);
        return answer;
    }

    private long soon() {
        return time.monotonicNanos() + SECOND;
    }
}
