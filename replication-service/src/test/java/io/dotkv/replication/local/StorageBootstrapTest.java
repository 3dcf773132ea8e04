package io.dotkv.replication.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster.AgreedBoot;
import io.dotkv.cluster.api.Cluster.BootRequest;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.replication.local.StorageBootstrap.Effect;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StorageBootstrapTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final String CLUSTER = "0123456789abcdef0123456789abcdef";
    private static final long GRACE = 3_000_000_000L;
    private static final long FORMER_LIFE = 76;
    private static final BootRequest PROCESS = new BootRequest(77, "disk", 4);

    private final StorageBootstrap bootstrap = new StorageBootstrap(GRACE);

    @Test
    void nothingHappensBeforeTheClusterHasFormed() {
        ClusterView unformed = new ClusterView(A, 3, Optional.empty(), List.of());
        assertThat(bootstrap.viewed(unformed, 0)).isEmpty();
        assertThat(bootstrap.isAssigned()).isFalse();
    }

    @Test
    void theFirstAssignmentSaysWhoHoldsWhatAndWhichProcessHadTheLastBoot() {
        ClusterView view = view(1, 4, Health.ALIVE, A, B, C);
        assertThat(bootstrap.viewed(view, 0))
                .containsExactly(new Effect.Assign(new Assignment(
                        CLUSTER,
                        A,
                        1,
                        0,
                        FORMER_LIFE,
                        1,
                        4,
                        IntStream.range(0, 4)
                                .mapToObj(PartitionId::new)
                                .map(partition ->
                                        new HeldPartition(partition, 1, false, others(partition), donors(partition)))
                                .toList(),
                        List.of(),
                        Retirements.NONE.at(
                                view.agreement().orElseThrow().state().version()),
                        Feature.CURRENT_FORMAT)));
    }

    private static List<Integer> others(PartitionId partition) {
        return partition.number() % 3 == 2 ? List.of(3, 2) : List.of(2, 3);
    }

    private static HeldPartition.Donors donors(PartitionId partition) {
        return new HeldPartition.Donors(others(partition), 2);
    }

    @Test
    void aNodeThatNeverHadABootIsNew() {
        Assignment assignment = assignment(bootstrap.viewed(view(1, 0, Health.ALIVE, A, B, C), 0));
        assertThat(assignment.formerLife()).isZero();
    }

    @Test
    void theFirstAssignmentWaitsForAnotherMemberWhichMayKnowALaterBoot() {
        assertThat(bootstrap.viewed(view(1, 0, Health.DEAD, A, B, C), 10)).containsExactly(new Effect.WakeIn(GRACE));
        assertThat(assignment(bootstrap.viewed(view(1, 6, Health.ALIVE, A, B, C), 20))
                        .formerLife())
                .isEqualTo(FORMER_LIFE);
    }

    @Test
    void itWaitsNoLongerThanTheGracePeriod() {
        bootstrap.viewed(view(1, 0, Health.DEAD, A, B, C), 0);
        assertThat(bootstrap.wake(GRACE)).singleElement().isInstanceOf(Effect.Assign.class);
    }

    @Test
    void aMemberWhoseRecordHasNotArrivedSwitchesNoFeatureOff() {
        ClusterView view = view(1, 4, Health.ALIVE, A, B, C);
        bootstrap.viewed(view, 0);
        bootstrap.assigned(opened(), 0);

        ClusterView withoutC =
                new ClusterView(A, 3, view.agreement(), view.members().subList(0, 2));

        assertThat(bootstrap.viewed(withoutC, 0)).noneMatch(Effect.Assign.class::isInstance);
    }

    @Test
    void aClusterOfOneDoesNotWait() {
        assertThat(assignment(bootstrap.viewed(view(1, 0, Health.ALIVE, A), 0)).hasDonors())
                .isFalse();
    }

    @Test
    void asManyDonorsAreNeededAsHoldAllThatWasAcknowledgedAndNeverMoreThanThereAreOthers() {
        assertThat(IntStream.rangeClosed(1, 5).map(replicas -> Topology.donors(replicas, replicas - 1)))
                .containsExactly(0, 1, 2, 2, 3);
    }

    @Test
    void theStorageServesAtOnceAndCoordinatesWhenItsBootWasAgreedOn() {
        bootstrap.viewed(view(1, 4, Health.ALIVE, A, B, C), 0);
        List<Effect> asked = bootstrap.assigned(opened(), 0);
        assertThat(asked).containsExactly(new Effect.RequestBoot(PROCESS));
        assertThat(bootstrap.isAssigned()).isTrue();
        assertThat(bootstrap.isReady()).isFalse();
        assertThat(bootstrap.booted(PROCESS, new AgreedBoot(5, FORMER_LIFE), 0))
                .as("before the view has the boot")
                .isEmpty();
        Assignment assignment = assignment(bootstrap.viewed(view(1, 5, Health.ALIVE, A, B, C), 0));
        assertThat(assignment.boot()).isEqualTo(5);
        assertThat(assignment.formerLife()).isEqualTo(FORMER_LIFE);
        assertThat(bootstrap.assigned(working(5), 0))
                .as("the storage tells it itself")
                .isEmpty();
        assertThat(bootstrap.isReady()).isTrue();
    }

    @Test
    void thatTheStorageWorksIsToldOnceAfterTroubleWasTold() {
        open();
        bootstrap.notBooted("too few acceptors answer");
        bootstrap.wake(0);
        bootstrap.booted(PROCESS, new AgreedBoot(5, FORMER_LIFE), 0);
        assertThat(only(bootstrap.assigned(working(5), 0), Effect.Log.class).isWarning())
                .isFalse();
    }

    @Test
    void aBootThatCannotBeAgreedOnIsAskedForAgainAndTheNodeIsReadyWithoutIt() {
        open();
        List<Effect> refused = bootstrap.notBooted("too few acceptors answer");
        assertThat(refused).hasSize(2);
        assertThat(((Effect.Log) refused.getFirst()).message()).contains("too few acceptors answer");
        assertThat(bootstrap.isReady()).isTrue();
        assertThat(bootstrap.wake(0)).containsExactly(new Effect.RequestBoot(PROCESS));
        assertThat(bootstrap.notBooted("too few acceptors answer")).hasSize(1);
    }

    @Test
    void aBootForAnEarlierProcessOfTheStorageIsNotUsed() {
        open();
        bootstrap.restarted(0);
        assertThat(bootstrap.booted(PROCESS, new AgreedBoot(5, FORMER_LIFE), 0)).isEmpty();
        BootRequest other = new BootRequest(78, "disk", 4);
        assertThat(bootstrap.assigned(
                        Outcome.done(
                                new AssignmentAck(1, Optional.empty(), 78, 4, "disk", List.of(), List.of(), List.of())),
                        0))
                .containsExactly(new Effect.RequestBoot(other));
    }

    @Test
    void aNewLayoutIsANewAssignmentAndAnUnchangedOneIsNot() {
        bootstrap.viewed(view(1, 4, Health.ALIVE, A, B, C), 0);
        bootstrap.assigned(working(5), 0);
        assertThat(bootstrap.viewed(view(1, 5, Health.ALIVE, A, B, C), 0)).isEmpty();
        assertThat(assignment(bootstrap.viewed(view(2, 5, Health.ALIVE, A, B, C), 0))
                        .placement())
                .isEqualTo(2);
    }

    @Test
    void aLayoutThatChangesWhileTheStorageIsAskedFollowsBehind() {
        bootstrap.viewed(view(1, 4, Health.ALIVE, A, B, C), 0);
        assertThat(bootstrap.viewed(view(2, 4, Health.ALIVE, A, B, C), 0)).isEmpty();
        assertThat(bootstrap.assigned(working(5), 0)).last().isInstanceOf(Effect.Assign.class);
    }

    @Test
    void aStreamThatIsStillOpeningIsNoReasonForAWarning() {
        bootstrap.viewed(view(1, 4, Health.ALIVE, A, B, C), 0);

        assertThat(bootstrap.assigned(Outcome.refused(new Refusal(Refusal.Reason.UNREACHABLE, 0, "no stream")), 0))
                .containsExactly(new Effect.WakeIn(100_000_000));
    }

    @Test
    void aStorageThatRefusesIsAskedAgainEverLessOftenAndComplainedAboutOnce() {
        bootstrap.viewed(view(1, 4, Health.ALIVE, A, B, C), 0);
        List<Long> delays = new ArrayList<>();
        int notes = 0;
        for (int attempt = 0; attempt < 9; attempt++) {
            for (Effect effect : bootstrap.assigned(
                    Outcome.refused(new Refusal(Refusal.Reason.UNREACHABLE, 0, "no connection")), 0)) {
                if (effect instanceof Effect.WakeIn(long delayNanos)) {
                    delays.add(delayNanos / 1_000_000);
                }
                notes += effect instanceof Effect.Log ? 1 : 0;
            }
            assertThat(bootstrap.wake(0)).singleElement().isInstanceOf(Effect.Assign.class);
        }
        assertThat(delays).containsExactly(100L, 200L, 400L, 800L, 1600L, 3200L, 5000L, 5000L, 5000L);
        assertThat(notes).isEqualTo(1);
    }

    @Test
    void aStorageThatForgotIsToldAgainAndGetsAnotherBoot() {
        bootstrap.viewed(view(1, 4, Health.ALIVE, A, B, C), 0);
        bootstrap.assigned(working(9), 0);
        assertThat(assignment(bootstrap.restarted(0)).boot()).isZero();
        assertThat(bootstrap.isAssigned()).isFalse();
    }

    private static <E extends Effect> E only(List<Effect> effects, Class<E> type) {
        assertThat(effects).hasSize(1);
        return type.cast(effects.getFirst());
    }

    private static Assignment assignment(List<Effect> effects) {
        return only(effects, Effect.Assign.class).assignment();
    }

    @Test
    void aNodeThatIsNoMemberHasNoAssignment() {
        assertThat(bootstrap.viewed(view(1, 0, Health.ALIVE, B, C), 0)).isEmpty();
    }

    @Test
    void aNodeOfWhichAnotherLifeIsTheMemberHasNoAssignmentYet() {
        ClusterView view = view(1, 0, Health.ALIVE, A, B, C);
        List<Member> members = new ArrayList<>(view.members());
        members.set(0, member(A, Health.ALIVE, "the life after a"));
        assertThat(bootstrap.viewed(new ClusterView(A, 3, view.agreement(), members), 0))
                .isEmpty();
        assertThat(bootstrap.viewed(view, 0)).singleElement().isInstanceOf(Effect.Assign.class);
    }

    /** Has the storage opened its replicas. */
    private void open() {
        bootstrap.viewed(view(1, 4, Health.ALIVE, A, B, C), 0);
        bootstrap.assigned(opened(), 0);
    }

    private static Outcome<AssignmentAck> opened() {
        return Outcome.done(
                new AssignmentAck(1, Optional.empty(), PROCESS.life(), 4, "disk", List.of(), List.of(), List.of()));
    }

    private static Outcome<AssignmentAck> working(int boot) {
        return Outcome.done(new AssignmentAck(
                1, Optional.of(new Actor(1, boot)), PROCESS.life(), 4, "disk", List.of(), List.of(), List.of()));
    }

    @Test
    void aProcessWhoseBootAnotherOneHasTakenStops() {
        open();
        bootstrap.booted(PROCESS, new AgreedBoot(5, FORMER_LIFE), 0);
        bootstrap.assigned(working(5), 0);
        assertThat(only(bootstrap.viewed(view(1, 6, Health.ALIVE, A, B, C), 0), Effect.Stop.class)
                        .message())
                .contains("Another process has replaced this one as node a")
                .contains("a copy of its data folder");
    }

    @Test
    void aStorageOfAnotherNodeOrClusterEndsTheProcessAndIsNotAskedForEver() {
        bootstrap.viewed(view(1, 4, Health.ALIVE, A, B, C), 0);
        Refusal refusal = new Refusal(Refusal.Reason.WRONG_IDENTITY, 0, "this storage belongs to node b");
        assertThat(only(bootstrap.assigned(Outcome.refused(refusal), 0), Effect.Stop.class)
                        .message())
                .contains("belongs to node b");
    }

    /** What a sees: itself alive with a boot, all others in the same health. */
    private static ClusterView view(long version, int boot, Health others, NodeId... members) {
        List<Member> known = new ArrayList<>();
        for (NodeId node : members) {
            known.add(member(node, node.equals(A) ? Health.ALIVE : others));
        }
        List<NodeId> founders = List.of(members);
        ClusterState state = ClusterState.first(new Formation(
                CLUSTER,
                Bytes.wrap(new byte[32]),
                founders,
                founders.stream().map(NodeId::name).toList(),
                4,
                3));
        if (boot > 0) {
            state = after(state, new MemberChange.Boot(A, "a", 0, FORMER_LIFE, "disk", boot - 1));
        }
        if (version > 1) {
            for (long after = 1; after < version; after++) {
                state = after(
                        state,
                        new LayoutChange.Move(
                                after, new TreeMap<>(Map.of(new PartitionId((int) after - 1), List.of(1)))));
            }
        }
        return new ClusterView(A, members.length, Optional.of(Agreement.of(state)), known);
    }

    private static ClusterState after(ClusterState state, StateChange change) {
        return ((StateChange.Outcome.Changed) change.apply(state)).state();
    }

    private static Member member(NodeId node, Health health) {
        return member(node, health, node.name());
    }

    private static Member member(NodeId node, Health health, String instance) {
        Addresses nowhere = new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        return new Member(node, 1, health, nowhere, instance, 0, "", "", 0);
    }
}
