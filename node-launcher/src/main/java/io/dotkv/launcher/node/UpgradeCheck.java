package io.dotkv.launcher.node;

import com.google.common.util.concurrent.Uninterruptibles;
import io.dotkv.cluster.api.ClusterMessages;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.local.SavedView;
import io.dotkv.cluster.system.FileClusterStore;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.server.PeerChannels;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a node from upgrading its data folder while its cluster still runs with members that are too old for this
 * release. The folder then stays as the earlier release has written it.
 *
 * <p>If no member answers with an earlier release, the operator has stopped all nodes to upgrade them together. The
 * node then starts, and its replication layer waits until no member is too old.
 */
final class UpgradeCheck {
    private static final long ANSWER_SECONDS = 5;

    private UpgradeCheck() {}

    /** @throws IOException if the node must not start; the message says how to upgrade */
    static void run(NodeSettings settings, PeerChannels channels) throws IOException {
        if (!settings.runs(Service.CLUSTER)) {
            return;
        }
        Optional<ClusterView> saved =
                SavedView.read(new FileClusterStore(settings.data().resolve("cluster"), false));
        // A folder can have got the present format while the members that are too old were down.
        boolean isCurrent = FolderFormat.isCurrent(settings.data());
        List<NodeId> tooOld = saved.filter(view -> !isCurrent || !view.tooOld().isEmpty())
                .map(view -> SavedView.blocking(view, runningFormats(view, channels)))
                .orElse(List.of());
        if (!tooOld.isEmpty()) {
            throw new IOException(ClusterMessages.tooOld(tooOld) + ". The data folder was not changed");
        }
    }

    /**
     * Asks all members at once for their <i>format</i>, the version of the messages that their release understands. The
     * question goes to their storages, because those report the format in every release. A member that does not answer
     * is left out of the result.
     */
    private static Map<NodeId, Integer> runningFormats(ClusterView saved, PeerChannels channels) {
        Map<NodeId, Future<DescribeResponse>> asked = new TreeMap<>();
        for (Member member : saved.members()) {
            NodeIdentity meant = saved.identity().withNode(member.node().name());
            member.addresses()
                    .storage()
                    .ifPresent(address -> asked.put(
                            member.node(),
                            StorageServiceGrpc.newFutureStub(channels.toAny(meant, address, Identifications.STORAGE))
                                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                                    .describe(DescribeRequest.getDefaultInstance())));
        }
        Map<NodeId, Integer> formats = new TreeMap<>();
        asked.forEach((node, answer) -> {
            try {
                formats.put(node, Uninterruptibles.getUninterruptibly(answer).getFormat());
            } catch (ExecutionException e) {
                // If another member answers with an earlier release, SavedView.blocking judges this member by the last
                // format that this node has saved for it.
            }
        });
        return formats;
    }
}
