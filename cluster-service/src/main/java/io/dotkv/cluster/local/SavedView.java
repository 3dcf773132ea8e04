package io.dotkv.cluster.local;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterStore;
import io.dotkv.cluster.api.ClusterStore.Document;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads what a stopped member last knew of its cluster, without changing the disk. */
public final class SavedView {
    private SavedView() {}

    /**
     * The saved view, which has no record of this node itself. Empty if the disk belongs to no member or cannot be
     * read. The cluster layer then reports any problem when it starts.
     */
    public static Optional<ClusterView> read(ClusterStore store) {
        try {
            ClusterRecovery.Survivor saved = new ClusterRecovery(store).survivor();
            DurableState state = DurableState.decode(store.load(Document.MEMBERS)
                            .orElseThrow(IOException::new)
                            .content())
                    .with(SavedFormats.read(store));
            return Optional.of(
                    new ClusterView(saved.node(), 0, Optional.of(Agreement.of(saved.state())), state.members()));
        } catch (IOException | MalformedException e) {
            return Optional.empty();
        }
    }

    /**
     * The members that keep this node from starting, because their release is too old for this build. The starting node
     * has asked all members of the saved view for their version. A member that has not answered counts with its saved
     * version. But if no member that has answered runs an earlier release, the list is empty: the operator is then
     * assumed to have stopped all nodes to upgrade them together.
     *
     * @param running for each member that has answered, the version of the messages that it understands
     */
    public static List<NodeId> blocking(ClusterView saved, Map<NodeId, Integer> running) {
        if (running.values().stream().allMatch(format -> format >= Feature.CURRENT_FORMAT)) {
            return List.of();
        }
        List<Member> members = saved.members().stream()
                .map(member -> member.withFormat(running.getOrDefault(member.node(), member.format())))
                .toList();
        return new ClusterView(saved.self(), saved.expect(), saved.agreement(), members).tooOld();
    }
}
