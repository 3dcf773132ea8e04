package io.dotkv.kubernetes;

import static io.dotkv.cluster.api.state.DepartedMember.How.LEFT;
import static io.dotkv.cluster.api.state.DepartedMember.How.REMOVED;
import static io.dotkv.kubernetes.Clusters.departed;
import static io.dotkv.kubernetes.Clusters.instance;
import static io.dotkv.kubernetes.Clusters.leaving;
import static io.dotkv.kubernetes.Clusters.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.ClusterMessages;
import io.dotkv.cluster.api.ClusterStore.Document;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.cluster.system.FileClusterStore;
import io.dotkv.kernel.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The volume of the pod db-3. */
class PodVolumeTest {
    private final ClusterState holding = leaving(Clusters.of(4), 3);
    private final ClusterState free = leaving(Clusters.joined(Clusters.of(3), 3), 3);

    @TempDir
    private Path root = Path.of("");

    /** Saves what the node db-3 of that instance knows. */
    static void save(Path data, ClusterState state, String instance) throws IOException {
        Files.createDirectories(data.resolve("cluster"));
        try (FileClusterStore store = new FileClusterStore(data.resolve("cluster"), false)) {
            AcceptorRecord record = AcceptorRecord.empty(new AcceptorId(node(3), instance));
            store.save(Document.ACCEPTOR, Bytes.wrap(RegisterFormat.encode(record)));
            store.save(Document.AGREED, Bytes.wrap(RegisterFormat.encode(Accepted.first(state))));
        }
        Files.writeString(data.resolve("rows"), "values");
    }

    private PodVolume volume(ClusterState state, String instance) throws IOException {
        save(root.resolve("data"), state, instance);
        return new PodVolume(root.resolve("data"));
    }

    private PodVolume volume(ClusterState state) throws IOException {
        return volume(state, instance(3));
    }

    private static String refusal(DepartedMember.How how) {
        return ClusterMessages.ofOwn(new DepartedMember(node(3), 4, instance(3), how));
    }

    private void assertKeptAside() {
        assertThat(root.resolve("data")).doesNotExist();
        assertThat(root.resolve("data.departed-instance3/rows")).hasContent("values");
    }

    @Test
    void whatWasHandedOverIsDeleted() throws IOException {
        volume(free).clearIfRefused(refusal(LEFT));
        assertThat(root).isEmptyDirectory();
    }

    /** With one replica, a forced leave ends in the same state as a hand-over. */
    @Test
    void aFolderThatKnowsOnlyOfItsDepartureIsKept() throws IOException {
        volume(departed(free, 3, LEFT)).clearIfDeparted();
        assertKeptAside();
    }

    @Test
    void aFolderThatItsNodeHasMarkedIsDeleted() throws IOException {
        PodVolume volume = volume(departed(free, 3, LEFT));
        volume.markHandedOver();
        volume.clearIfDeparted();
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void aMarkDoesNotOutlastAStartAsAMember() throws IOException {
        PodVolume volume = volume(free);
        volume.markHandedOver();
        volume.clearIfDeparted();
        volume(departed(holding, 3, LEFT)).clearIfDeparted();
        assertKeptAside();
    }

    @Test
    void theDataOfAForcedLeaveIsKept() throws IOException {
        volume(departed(holding, 3, LEFT)).clearIfDeparted();
        assertKeptAside();
    }

    @Test
    void theDataOfARemovedMemberIsKept() throws IOException {
        volume(free).clearIfRefused(refusal(REMOVED));
        assertKeptAside();
    }

    @Test
    void dataIsKeptUnlessTheFolderItselfKnowsOfTheHandOver() throws IOException {
        volume(holding).clearIfRefused(refusal(LEFT));
        assertKeptAside();
    }

    @Test
    void theFolderOfAMemberStaysWhereItIs() throws IOException {
        PodVolume volume = volume(free);
        volume.clearIfDeparted();
        volume.clearIfRefused("The name db-3 is taken.");
        assertThat(root.resolve("data/rows")).hasContent("values");
    }

    @Test
    void theDepartureOfAnEarlierNodeOfThisNameDoesNotCount() throws IOException {
        PodVolume volume = volume(departed(free, 3, LEFT), "later");
        volume.clearIfDeparted();
        volume.clearIfRefused(refusal(LEFT));
        assertThat(root.resolve("data/rows")).hasContent("values");
    }

    @Test
    void aDamagedFolderStaysAndAnInterruptedDeletionIsFinished() throws IOException {
        PodVolume volume = volume(departed(free, 3, LEFT));
        Files.writeString(root.resolve("data/cluster/cluster.agreed"), "damage");
        Files.createDirectories(root.resolve("data.handed-over/storage"));
        volume.clearIfDeparted();
        assertThat(root.resolve("data/rows")).hasContent("values");
        assertThat(root.resolve("data.handed-over")).doesNotExist();
    }
}
