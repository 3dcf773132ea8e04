package io.dotkv.simulation.unbatched;

import com.google.common.collect.Lists;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.simulation.TamperedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** All members seem to have the format of 1.3.0, so that the nodes commit without batches. */
class Format7 implements FaultHooks {
    @Override
    public Cluster cluster(NodeId node, Cluster real) {
        return new TamperedCluster(real) {
            @Override
            public CompletionStage<ClusterView> view() {
                return super.view().thenApply(Format7.this::older);
            }

            @Override
            public Subscription watch(Consumer<ClusterView> listener) {
                return super.watch(view -> listener.accept(older(view)));
            }
        };
    }

    boolean isUpgraded(Member member) {
        return false;
    }

    private ClusterView older(ClusterView view) {
        return new ClusterView(
                view.self(),
                view.expect(),
                view.agreement(),
                Lists.transform(view.members(), member -> isUpgraded(member) ? member : member.withFormat(7)));
    }
}
