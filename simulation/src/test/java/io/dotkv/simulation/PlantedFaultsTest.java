package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.simulation.invariant.RequestsEnd;
import io.dotkv.simulation.invariant.data.AcknowledgedWritesSurvive;
import io.dotkv.simulation.invariant.data.DeletesStay;
import io.dotkv.simulation.invariant.data.DigestsAreEqual;
import io.dotkv.simulation.invariant.data.DotsAreIssuedOnce;
import io.dotkv.simulation.invariant.data.MonotonicReadsGoForward;
import io.dotkv.simulation.invariant.data.NotAppliedNeverAppears;
import io.dotkv.simulation.invariant.data.QuorumReadsSeeAcknowledgedWrites;
import io.dotkv.simulation.invariant.data.QuorumsIntersect;
import io.dotkv.simulation.invariant.data.ReplicasAreEqual;
import io.dotkv.simulation.invariant.data.RowsFollowFromEvents;
import io.dotkv.simulation.invariant.data.SessionsGoForward;
import io.dotkv.simulation.invariant.data.SiblingsAreExplained;
import io.dotkv.simulation.invariant.data.WritesCountOnce;
import io.dotkv.simulation.invariant.member.ActorsAreGivenOnce;
import io.dotkv.simulation.invariant.member.AgreementsAreEqual;
import io.dotkv.simulation.invariant.member.ClocksCarryLiveActors;
import io.dotkv.simulation.invariant.member.DeparturesStay;
import io.dotkv.simulation.invariant.member.MembersAgree;
import io.dotkv.simulation.invariant.member.NoLiveNodeIsDead;
import io.dotkv.simulation.invariant.member.NodesAreReady;
import io.dotkv.simulation.invariant.member.OneCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.simulation.machine.SimulatedEngine;
import io.dotkv.storage.api.Storage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each invariant can fail: a fault that is planted in the nodes is found by it within a stated number of seeds. */
@Tag("simulation")
class PlantedFaultsTest {
    /** A fault, the name of the invariant that finds it, and within how many seeds. */
    record Planted(String fault, String invariant, int seeds, Supplier<FaultHooks> fittings, SimulatedEngine engine) {
        Planted(String fault, String invariant, int seeds, Supplier<FaultHooks> fittings) {
            this(fault, invariant, seeds, fittings, SimulatedEngine.MODEL);
        }

        Planted(String fault, Class<? extends Invariant> invariant, int seeds, Supplier<FaultHooks> fittings) {
            this(fault, invariant.getSimpleName(), seeds, fittings);
        }

        Planted onFiles() {
            return new Planted(fault, invariant, seeds, fittings, SimulatedEngine.JOURNAL);
        }

        boolean showsAt(long seed) {
            return Run.of(seed, RunOptions.defaults().with(engine).withFittings(fittings.get())).violations().stream()
                    .anyMatch(violation -> violation.invariant().equals(invariant));
        }

        @Override
        public String toString() {
            return fault;
        }
    }

    private static Planted inStorages(
            String fault, Class<? extends Invariant> invariant, int seeds, UnaryOperator<Storage> planted) {
        return new Planted(fault, invariant, seeds, () -> StorageFaults.everywhere(planted));
    }

    static Stream<Planted> faults() {
        return Stream.of(
                inStorages(
                        "a mutation is durable when it has its dot",
                        QuorumsIntersect.class,
                        100,
                        StorageFaults::acknowledgesBeforeTheWrite),
                new Planted(
                        "the engine loses batches",
                        AcknowledgedWritesSurvive.class,
                        120,
                        EngineFaults::engineLosesBatches),
                inStorages("dots are given out again", DotsAreIssuedOnce.class, 3, StorageFaults::reusesDots),
                inStorages("values are altered", DotsAreIssuedOnce.class, 3, StorageFaults::altersValues),
                inStorages(
                        "rows are read without their contexts",
                        SiblingsAreExplained.class,
                        10,
                        StorageFaults::readsWithoutContext),
                inStorages(
                        "a delete deletes nothing elsewhere",
                        DeletesStay.class,
                        120,
                        StorageFaults::forgetsWhatADeleteCovers),
                new Planted(
                        "a node drops what it is brought",
                        ReplicasAreEqual.class,
                        100,
                        () -> StorageFaults.atOneNode(StorageFaults::dropsWhatItIsBrought)),
                inStorages(
                        "dots are taken without their values",
                        RowsFollowFromEvents.class,
                        120,
                        StorageFaults::takesDotsWithoutValues),
                inStorages(
                        "retries are not recognised",
                        WritesCountOnce.class,
                        20,
                        StorageFaults::doesNotRecogniseRetries),
                inStorages("names do not travel", WritesCountOnce.class, 40, StorageFaults::losesNames),
                new Planted(
                        "unknown is reported as not applied",
                        NotAppliedNeverAppears.class,
                        20,
                        CoordinationFaults::coordinatorIsTooSure),
                new Planted(
                        "one replica passes for a quorum",
                        QuorumsIntersect.class,
                        160,
                        CoordinationFaults::coordinatorCountsWrong),
                inStorages(
                        "old rows are answered",
                        QuorumReadsSeeAcknowledgedWrites.class,
                        10,
                        StorageFaults::answersStaleRows),
                new Planted(
                        "contexts of reads are ignored",
                        SessionsGoForward.class,
                        160,
                        CoordinationFaults::coordinatorIgnoresSessions),
                new Planted(
                        "monotonic reads are answered before the repair",
                        MonotonicReadsGoForward.class,
                        2_400,
                        CoordinationFaults::coordinatorAnswersBeforeTheRepair),
                new Planted("reads are forgotten", RequestsEnd.class, 10, CoordinationFaults::coordinatorForgetsReads),
                new Planted("the former is two-faced", OneCluster.class, 3, MemberFaults::formerIsTwoFaced),
                new Planted("probes are not heard", NoLiveNodeIsDead.class, 3, MemberFaults::probesAreNotHeard),
                new Planted(
                        "whoever answers at an address is taken for the member",
                        DotsAreIssuedOnce.class,
                        100,
                        MemberFaults::addressesAreTakenForNodes),
                new Planted("views are lost", MembersAgree.class, 20, MemberFaults::viewsAreLost),
                new Planted(
                        "removals are not proposed", DeparturesStay.class, 40, AgreementFaults::removalsAreNotProposed),
                new Planted(
                        "one node learns of no agreement",
                        AgreementsAreEqual.class,
                        3,
                        AgreementFaults::oneNodeLearnsNothing),
                new Planted("boots are not agreed on", NodesAreReady.class, 3, AgreementFaults::bootsAreNotAgreedOn),
                new Planted(
                        "departures are not understood",
                        NodesAreReady.class,
                        40,
                        AgreementFaults::departuresAreNotUnderstood),
                new Planted(
                        "the number of another is used",
                        ActorsAreGivenOnce.class,
                        3,
                        AgreementFaults::numberOfAnotherIsUsed),
                new Planted(
                        "writes are not sent to replicas that a partition leaves",
                        QuorumsIntersect.class,
                        60,
                        () -> MoveFaults.writesSkip(true)),
                new Planted(
                        "writes are not sent to new replicas",
                        QuorumsIntersect.class,
                        600,
                        () -> MoveFaults.writesSkip(false)),
                inStorages("a new replica votes at once", QuorumsIntersect.class, 600, MoveFaults.joinersNeed(0)),
                inStorages(
                        "a new replica votes after one donor", QuorumsIntersect.class, 600, MoveFaults.joinersNeed(1)),
                inStorages("donors are not fenced", QuorumsIntersect.class, 600, MoveFaults::donorsAreNotFenced),
                new Planted(
                        "moves end without a fence", QuorumsIntersect.class, 600, MoveFaults::movesEndWithoutAFence),
                inStorages("copies miss rows", DigestsAreEqual.class, 200, MoveFaults::copiesMissRows),
                inStorages(
                        "dots are given out again when a partition comes back",
                        DotsAreIssuedOnce.class,
                        40,
                        MoveFaults::countsFromTheBeginning),
                new Planted(
                        "former replicas are forgotten",
                        ClocksCarryLiveActors.class,
                        10,
                        MoveFaults::formerHoldersAreForgotten),
                new Planted(
                                "a segment is freed before its checkpoint is durable",
                                "NoDefects",
                                40,
                                EngineFaults::freesSegmentsBeforeTheCheckpointIsDurable)
                        .onFiles(),
                new Planted("the engine has a defect", "NoDefects", 3, EngineFaults::engineHasADefect));
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Tag("planted")
    void everyPlantedFaultIsFoundByItsInvariant(Planted planted) {
        PlantedSeeds.of(PlantedFaultsTest.class).assertFound(planted.fault, planted.seeds, planted::showsAt);
    }

    @Test
    void whatIsPutBetweenThePartsChangesNothingByItself() {
        FaultHooks idle = StorageFaults.everywhere(storage -> new ForwardingStorage(storage) {});
        for (long seed = 1; seed <= Soak.size(1, 3); seed++) {
            assertThat(Run.of(seed, RunOptions.defaults().withFittings(idle)).traceHash())
                    .isEqualTo(Run.of(seed, RunOptions.defaults()).traceHash());
        }
    }
}
