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
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.BootChange;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.local.StorageBootstrap.Effect;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Outcome;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The {@link StorageBootstrap} of a process that has boot 2 from its keepers. */
class UnrecordedBootTest {
    private static final NodeId A = new NodeId("a");
    private static final List<NodeId> NODES = List.of(A, new NodeId("b"));
    private static final BootRequest PROCESS = new BootRequest(77, "disk", 1);
    private static final ClusterState BEFORE = after(
            ClusterState.first(new Formation("ab".repeat(16), Bytes.wrap(new byte[32]), NODES, List.of("a", "b"), 4, 2)
                    .in(List.of("eu", "eu"), RegionReplicas.NONE)),
            new MemberChange.Boot(A, "a", 0, 76, "disk", 0));

    private final StorageBootstrap bootstrap = new StorageBootstrap(0);

    private static ClusterState after(ClusterState state, StateChange change) {
        return ((StateChange.Outcome.Changed) change.apply(state)).state();
    }

    private List<Effect> sees(ClusterState state) {
        Addresses nowhere = new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        List<Member> members = NODES.stream()
                .map(node -> new Member(node, 1, Health.ALIVE, nowhere, node.name(), 0, "", "", 0))
                .toList();
        return bootstrap.viewed(new ClusterView(A, 2, Optional.of(Agreement.of(state)), members), 0);
    }

    private List<Effect> acknowledges(Optional<Actor> actor) {
        return bootstrap.assigned(
                Outcome.done(new AssignmentAck(1, actor, PROCESS.life(), 1, "disk", List.of(), List.of(), List.of())),
                0);
    }

    private List<Effect> works() {
        return acknowledges(Optional.of(new Actor(1, 2)));
    }

    private List<Effect> granted(long version) {
        sees(BEFORE);
        acknowledges(Optional.empty());
        return bootstrap.booted(PROCESS, new AgreedBoot(2, 76, false, version), 0);
    }

    private static void assertAssigned(List<Effect> effects, boolean isRecorded) {
        assertThat(((Effect.Assign) effects.getLast()).assignment())
                .extracting(Assignment::boot, Assignment::isRecorded)
                .containsExactly(2, isRecorded);
    }

    @Test
    void theStorageWorksAtOnceAndIsToldOfTheRecordLater() {
        assertAssigned(granted(BEFORE.version()), false);
        assertThat(works()).containsExactly(new Effect.RequestBoot(PROCESS.toRecord(2)));
        assertThat(bootstrap.isReady()).isTrue();
        assertThat(bootstrap.boot()).isZero();
        assertThat(bootstrap.notBooted("no acceptor answers")).singleElement().isInstanceOf(Effect.WakeIn.class);
        assertThat(bootstrap.wake(0)).containsExactly(new Effect.RequestBoot(PROCESS.toRecord(2)));

        assertAssigned(sees(after(BEFORE, new BootChange.RecordBoot(A, "a", 2, 77, "disk"))), true);
        assertThat(works()).isEmpty();
        assertThat(bootstrap.boot()).isEqualTo(2);
    }

    @Test
    void theBootWaitsForTheStateThatItsKeepersKnew() {
        assertThat(granted(BEFORE.version() + 1)).singleElement().isInstanceOf(Effect.Log.class);
        assertAssigned(sees(after(BEFORE, new MemberChange.SetFallback(A, "a", 0, true))), false);
    }

    @Test
    void aLateRequestOfTheSameProcessCountsAsItsRecord() {
        granted(BEFORE.version());
        works();
        bootstrap.booted(PROCESS.toRecord(2), new AgreedBoot(66, 76), 0);
        assertAssigned(sees(after(BEFORE, new MemberChange.Boot(A, "a", 1, 77, "disk", 1))), true);
        works();
        assertThat(bootstrap.boot()).isEqualTo(2);
    }

    @Test
    void aHigherBootOfAnotherProcessStopsThisOne() {
        granted(BEFORE.version());
        works();
        assertThat(sees(after(BEFORE, new MemberChange.Boot(A, "a", 1, 78, "disk", 1))))
                .singleElement()
                .isInstanceOf(Effect.Stop.class);
    }

    @Test
    void aLayerThatStartsBesideAWorkingStorageHasItsBootRecorded() {
        sees(BEFORE);
        assertThat(works()).containsExactly(new Effect.RequestBoot(PROCESS.toRecord(2)));
    }
}
