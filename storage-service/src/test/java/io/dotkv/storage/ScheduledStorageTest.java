package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.identity.Identity;
import io.dotkv.storage.identity.IdentityStore;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.replica.store.StorageRecord;
import io.dotkv.storage.shard.EngineHealth;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The storage without threads, on virtual time: a batch takes 5 ms, a read of the disk 3 ms. */
class ScheduledStorageTest {
    private static final long MILLI = 1_000_000;
    private static final Key KEY = Key.of("key");
    private static final Key KEPT = Key.of("with a history");

    private final SimulatedTime time = new SimulatedTime(1);
    private final SimulatedTime.SimulatedProcess process = time.process();
    private final ScriptedEngine engine = new ScriptedEngine(new HeapEngine());
    private final MemoryIdentityStore identities = new MemoryIdentityStore();
    /** Whether the disk reports each write of the identity as failed. */
    private boolean failsIdentities;

    /** Whether it has done such a write all the same. */
    private boolean isDoneAllTheSame;

    private final List<Throwable> fatal = new ArrayList<>();
    private final LocalStorage storage = storage(process, 1);

    private LocalStorage storage(SimulatedTime.SimulatedProcess on, int boot) {
        LocalStorage made = open(on);
        var _ = made.call(new Requests.Assume(StorageRig.ofOnePartition(boot, 0)));
        return made;
    }

    private LocalStorage open(SimulatedTime.SimulatedProcess on) {
        StorageSettings usual = StorageRig.settings(StorageSettings.Durability.SYNC);
        return new LocalStorage(
                engine,
                new FailingStore(),
                usual.with(usual.replicas().with(new Retention(new TreeMap<>(Map.of(KEPT.bytes(), 600_000L)), 0))),
                new StoragePorts(
                        time,
                        new SeededRandom(1),
                        "boot",
                        new ScheduledWorkers(on, ScheduledWorkers.Pace.of(5 * MILLI, 3 * MILLI)),
                        fatal::add));
    }

    private final class FailingStore implements IdentityStore {
        @Override
        public Optional<Identity> load() {
            return identities.load();
        }

        @Override
        public boolean isAccepted() {
            return false;
        }

        @Override
        public boolean isCopy() {
            return identities.isCopy();
        }

        @Override
        public void save(Identity identity) {
            if (!failsIdentities || isDoneAllTheSame) {
                identities.save(identity);
            }
            if (failsIdentities) {
                throw new EngineException("the disk failed");
            }
        }
    }

    @Test
    void aReplicationLayerBesideMembersThatAreTooOldGetsNoStorage() {
        Assignment usual = StorageRig.ofOnePartition(1, 0);
        var answer = storage.call(new Requests.Assume(new Assignment(
                usual.clusterId(),
                usual.node(),
                1,
                1,
                0,
                1,
                1,
                usual.held(),
                List.of(),
                usual.retirements(),
                Feature.OLDEST_FORMAT - 1)));
        time.runFor(100 * MILLI);

        assertThat(answer.toCompletableFuture().getNow(null))
                .isInstanceOf(Outcome.Refused.class)
                .asString()
                .contains("a release before");
    }

    private StorageRig.Told put(String value) {
        return put(KEY, value);
    }

    private StorageRig.Told put(Key key, String value) {
        StorageRig.Told told = new StorageRig.Told();
        storage.mutate(
                new Requests.Mutate(
                        1,
                        key,
                        Optional.of(Bytes.utf8(value)),
                        Optional.empty(),
                        value,
                        time.monotonicNanos() + 1000 * MILLI),
                told);
        return told;
    }

    private int shown(LocalStorage by) {
        return StorageRig.done(by.call(new Requests.Read(1, KEY, time.monotonicNanos() + MILLI)))
                .leaves()
                .size();
    }

    @Test
    void aMandateIsTakenWhenTheDiskHasBeenRead() {
        assertThat(storage.call(new Requests.Clocks(Set.of())))
                .isCompletedWithValueMatching(Outcome.Refused.class::isInstance);
        time.runFor(3 * MILLI);
        assertThat(storage.call(new Requests.Clocks(Set.of())))
                .isCompletedWithValueMatching(Outcome.Done.class::isInstance);
    }

    @Test
    void aWriteIsAssignedAtOnceAndDurableAndShownWhenItsBatchIs() {
        time.runFor(10 * MILLI);
        StorageRig.Told told = put("one");
        time.runFor(4 * MILLI);
        assertThat(told.assigned).isCompleted();
        assertThat(told.ended).isNotDone();
        assertThat(shown(storage)).isZero();
        time.runFor(MILLI);
        assertThat(told.ended).isCompletedWithValue(Outcome.done(new Confirmation(1, 0)));
        assertThat(shown(storage)).isEqualTo(1);
    }

    @Test
    void anAdditionToACounterIsAssignedWhenItIsDurable() {
        time.runFor(10 * MILLI);
        Update update =
                new Update(List.of(new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(5))));
        StorageRig.Told told = new StorageRig.Told();
        storage.mutate(
                new Requests.Mutate(
                        1, KEY, new Mutation.Typed<>(update), "addition", time.monotonicNanos() + 1000 * MILLI),
                told);
        time.runFor(4 * MILLI);
        assertThat(told.assigned).isNotDone();
        time.runFor(MILLI);
        assertThat(told.assigned).isCompleted();
        assertThat(told.ended).isCompletedWithValue(Outcome.done(new Confirmation(1, 0)));
    }

    @Test
    void aRetryCarriesTheRecordOfItsFirstAttemptInTheHistory() {
        time.runFor(10 * MILLI);
        StorageRig.Told first = put(KEPT, "one");
        time.runFor(10 * MILLI);
        StorageRig.Told retry = put(KEPT, "one");
        time.runFor(10 * MILLI);

        assertThat(retry.assigned.join().delta().history().map(Delta::leaves))
                .contains(first.assigned.join().delta().history().orElseThrow().leaves());
    }

    @Test
    void aWriteWhoseFirstAttemptLacksItsRecordInTheHistoryRunsHereOnlyOnce() {
        time.runFor(10 * MILLI);
        Delta elsewhere = MultiValueRegister.replaceCovered(
                KEPT, new Dot(new Actor(2, 1), 2), HybridTime.ofMillis(1), Bytes.utf8("one"), VersionVector.NONE);
        var _ = storage.call(new Requests.Apply(1, elsewhere, "one", time.monotonicNanos() + 1000 * MILLI));
        time.runFor(10 * MILLI);
        StorageRig.Told second = put(KEPT, "one");
        time.runFor(10 * MILLI);
        StorageRig.Told third = put(KEPT, "one");
        time.runFor(10 * MILLI);

        assertThat(second.assigned.join().repeated()).isFalse();
        assertThat(third.assigned.join().delta().events())
                .isEqualTo(second.assigned.join().delta().events());
    }

    /** A journal takes no write after one has failed, so a second try would be in vain. */
    @Test
    void anEngineThatFailsWhileTheReplicasAreOpenedEndsTheProcess() {
        process.kill();
        engine.failForGood("the disk is full");

        assertThat(assume(open(time.process()), 2)).isNotInstanceOf(Outcome.Done.class);
        time.runFor(2 * EngineHealth.LOOK_NANOS);

        assertThat(fatal).hasSize(1);
    }

    @Test
    void whatComesWhileABatchIsWrittenIsTheNextBatch() {
        time.runFor(10 * MILLI);
        StorageRig.Told first = put("one");
        time.runFor(MILLI);
        StorageRig.Told second = put("two");
        time.runFor(4 * MILLI);
        assertThat(first.ended).isCompleted();
        assertThat(second.ended).isNotDone();
        time.runFor(5 * MILLI);
        assertThat(second.ended).isCompletedWithValue(Outcome.done(new Confirmation(1, 0)));
    }

    @Test
    void aProcessThatDiesBetweenComputingAndWritingHasWrittenNothing() {
        time.runFor(10 * MILLI);
        StorageRig.Told told = put("one");
        time.runFor(MILLI);
        process.kill();
        time.runFor(1000 * MILLI);
        assertThat(told.assigned).isCompleted();
        assertThat(told.ended).isNotDone();
        LocalStorage next = storage(time.process(), 2);
        time.runFor(10 * MILLI);
        assertThat(shown(next)).isZero();
        assertThat(identities.load().orElseThrow().boot()).isEqualTo(2);
        assertThat(fatal).isEmpty();
    }

    @Test
    void itAgesAtTheStartEveryMinuteAndAtTheStop() {
        time.runFor(30_000 * MILLI);
        for (long age = 1; age < 4; age++) {
            assertThat(identities.load().orElseThrow().age()).isEqualTo(age);
            assertThat(StorageRecord.find(engine).orElseThrow().age()).isEqualTo(age);
            time.runFor(60_000 * MILLI);
        }
        storage.close();
        assertThat(identities.load().orElseThrow().age()).isEqualTo(5);
    }

    @Test
    void anEngineThatCannotNoteTheAgeHasFailed() {
        time.runFor(10 * MILLI);
        engine.beforeWrite(ScriptedEngine.fails("the disk is full"));
        time.runFor(61_000 * MILLI);
        assertThat(fatal).hasSize(1);
        assertThat(identities.load().orElseThrow().age()).isEqualTo(1);
    }

    @Test
    void aStopFinishesWhatWasTakenAndTakesNoMore() {
        time.runFor(10 * MILLI);
        StorageRig.Told written = put("one");
        time.runFor(MILLI);
        StorageRig.Told queued = put("two");
        CompletableFuture<Outcome<StorageDescription>> described =
                storage.call(new Requests.Describe()).toCompletableFuture();
        storage.close();
        assertThat(written.ended).isCompletedWithValue(Outcome.done(new Confirmation(1, 0)));
        assertThat(queued.ended).isCompletedWithValue(Outcome.done(new Confirmation(1, 0)));
        assertThat(described).isCompleted();
        assertRefused(put("three").ended, Refusal.Reason.STOPPING);
        assertThat(identities.load().orElseThrow().mayLoseTail()).isFalse();
        time.runFor(10_000 * MILLI);
        assertThat(fatal).isEmpty();
    }

    private Outcome<AssignmentAck> assume(LocalStorage taking, int boot) {
        return assume(taking, StorageRig.ofOnePartition(boot, 0));
    }

    private Outcome<AssignmentAck> assume(LocalStorage taking, Assignment assignment) {
        CompletableFuture<Outcome<AssignmentAck>> answer =
                taking.call(new Requests.Assume(assignment)).toCompletableFuture();
        time.runUntil(answer::isDone, 1000 * MILLI);
        return answer.join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBootIsTakenAgainAfterAWriteThatFailedWhetherItWasDoneOrNot(boolean isDone) {
        process.kill();
        isDoneAllTheSame = isDone;
        LocalStorage next = open(time.process());
        assertThat(assume(next, 0)).isInstanceOf(Outcome.Done.class);
        failsIdentities = true;
        assertThat(assume(next, 7)).isNotInstanceOf(Outcome.Done.class);
        failsIdentities = false;
        assertThat(StorageRig.done(CompletableFuture.completedFuture(assume(next, 7)))
                        .actor())
                .contains(new Actor(1, 7));
        assertThat(assume(open(time.process()), 7))
                .as("a boot that the disk had before")
                .isInstanceOf(Outcome.Refused.class);
    }

    private static Assignment amongThree(int boot, Retirements retirements) {
        List<Integer> peers = List.of(2, 3);
        HeldPartition held = new HeldPartition(new PartitionId(0), 1, false, peers, new HeldPartition.Donors(peers, 2));
        return new Assignment(
                StorageRig.ofOnePartition(boot, 0).clusterId(),
                new NodeId("n1"),
                1,
                boot,
                0,
                1,
                1,
                List.of(held),
                List.of(),
                retirements);
    }

    @Test
    void aReplicaThatWasGivenUpAsOutdatedIsEmptiedAlsoIfTheRetirementIsAborted() {
        time.runFor(10 * MILLI);
        put("one");
        time.runFor(10 * MILLI);
        storage.close();
        LocalStorage next = open(time.process());
        assume(next, amongThree(0, Retirements.NONE));
        Retirements retired = new Retirements(1, new TreeMap<>(Map.of(1, 2)), new TreeMap<>());
        assertThat(assume(next, amongThree(2, retired))).isInstanceOf(Outcome.Refused.class);
        time.runFor(10 * MILLI);

        assertThat(assume(next, amongThree(2, Retirements.NONE))).isInstanceOf(Outcome.Done.class);

        Dot dot = new Dot(new Actor(2, 1), 1);
        Delta delete = new Delta(KEY, List.of(), DotSet.of(dot), List.of(dot));
        CompletionStage<Outcome<Confirmation>> applied =
                next.call(new Requests.Apply(1, delete, "", time.monotonicNanos() + 1000 * MILLI));
        time.runFor(10 * MILLI);
        assertThat(applied).isCompletedWithValueMatching(Outcome.Done.class::isInstance);
    }
}
